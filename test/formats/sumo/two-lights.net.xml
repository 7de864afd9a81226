<?xml version="1.0" encoding="UTF-8"?>
<!-- Two lights on one street, made by hand for Greenwave's tests. `west` is a junction of three
     streets with two programs, of which `night` lights foes. `east` has a crossing, and two lanes
     that leave one edge and merge. Between them, `mid` has no lights. -->
<net version="1.9" limitTurnSpeed="5.50">
    <location netOffset="0.00,0.00" convBoundary="-200.00,-200.00,300.00,200.00" origBoundary="-200.00,-200.00,300.00,200.00" projParameter="!"/>

    <edge id=":west_5" function="internal">
        <lane id=":west_5_0" index="0" speed="13.89" length="14.00" shape="-7.00,-5.00 7.00,-5.00"/>
        <lane id=":west_5_1" index="1" speed="13.89" length="14.00" shape="-7.00,-2.00 7.00,-2.00"/>
    </edge>
    <edge id=":mid_0" function="internal">
        <lane id=":mid_0_0" index="0" speed="13.89" length="10.00" shape="145.00,-5.00 155.00,-2.00"/>
        <lane id=":mid_0_1" index="1" speed="13.89" length="10.00" shape="145.00,-2.00 155.00,-2.00"/>
    </edge>
    <edge id=":east_c0" function="crossing" crossingEdges="north out">
        <lane id=":east_c0_0" index="0" allow="pedestrian" speed="1.00" length="9.60" width="4.00" shape="295.20,8.00 304.80,8.00"/>
    </edge>
    <edge id=":east_w0" function="walkingarea">
        <lane id=":east_w0_0" index="0" allow="pedestrian" speed="1.00" length="3.00" width="2.00" shape="293.00,8.00 295.00,8.00"/>
    </edge>
    <edge id=":east_w1" function="walkingarea">
        <lane id=":east_w1_0" index="0" allow="pedestrian" speed="1.00" length="3.00" width="2.00" shape="305.00,8.00 307.00,8.00"/>
    </edge>

    <edge id="we1" from="west" to="mid" priority="2">
        <lane id="we1_0" index="0" speed="13.89" length="138.00" shape="7.00,-5.00 145.00,-5.00"/>
        <lane id="we1_1" index="1" speed="13.89" length="138.00" shape="7.00,-2.00 145.00,-2.00"/>
    </edge>
    <edge id="we2" from="mid" to="east" priority="2">
        <lane id="we2_0" index="0" speed="8.33" length="138.00" shape="155.00,-2.00 293.00,-2.00"/>
    </edge>
    <edge id="ew1" from="east" to="mid" priority="2">
        <lane id="ew1_0" index="0" speed="13.89" length="138.00" shape="293.00,2.00 155.00,2.00"/>
    </edge>
    <edge id="ew2" from="mid" to="west" priority="2">
        <lane id="ew2_0" index="0" speed="13.89" length="138.00" shape="145.00,2.00 7.00,2.00"/>
    </edge>
    <edge id="south" from="s" to="west" priority="1">
        <lane id="south_0" index="0" speed="13.89" length="190.00" shape="2.00,-200.00 2.00,-10.00"/>
    </edge>
    <edge id="southward" from="west" to="s" priority="1">
        <lane id="southward_0" index="0" speed="13.89" length="190.00" shape="-2.00,-10.00 -2.00,-200.00"/>
    </edge>
    <edge id="in" from="w" to="west" priority="2">
        <lane id="in_0" index="0" speed="13.89" length="190.00" shape="-200.00,-5.00 -10.00,-5.00"/>
        <lane id="in_1" index="1" speed="13.89" length="190.00" shape="-200.00,-2.00 -10.00,-2.00"/>
    </edge>
    <edge id="westward" from="west" to="w" priority="2">
        <lane id="westward_0" index="0" speed="13.89" length="190.00" shape="-10.00,2.00 -200.00,2.00"/>
    </edge>
    <edge id="north" from="n" to="east" priority="1">
        <lane id="north_0" index="0" speed="13.89" length="190.00" shape="295.00,200.00 295.00,10.00"/>
        <lane id="north_1" index="1" speed="13.89" length="190.00" shape="298.00,200.00 298.00,10.00"/>
    </edge>
    <edge id="out" from="east" to="n" priority="1">
        <lane id="out_0" index="0" speed="13.89" length="190.00" shape="302.00,10.00 302.00,200.00"/>
    </edge>

    <tlLogic id="west" type="static" programID="day" offset="7">
        <phase duration="30" state="GggrGGG" minDur="4" maxDur="55"/>
        <phase duration="4"  state="GgyryyY"/>
        <phase duration="8"  state="GGGrrrr"/>
        <phase duration="3"  state="yyyrrrr"/>
        <phase duration="2"  state="rruurrr"/>
        <phase duration="20" state="rrGGsrr"/>
        <phase duration="3"  state="rryysrr"/>
        <phase duration="2"  state="rrrrsrr"/>
    </tlLogic>
    <tlLogic id="west" type="static" programID="night" offset="0">
        <phase duration="40" state="GGgrGGG"/>
        <phase duration="3"  state="yyyryyy"/>
        <phase duration="20" state="rrGGrrr"/>
        <phase duration="3"  state="rryyrrr"/>
    </tlLogic>
    <tlLogic id="east" type="static" programID="0" offset="0">
        <phase duration="25" state="GGGrr"/>
        <phase duration="3"  state="yyyrr"/>
        <phase duration="10" state="rrrGr"/>
        <phase duration="8"  state="rrrrr"/>
    </tlLogic>

    <junction id="west" type="traffic_light" x="0.00" y="0.00" incLanes="ew2_0 south_0 in_0 in_1" intLanes="" shape="-10.00,7.00 10.00,7.00 10.00,-10.00 -10.00,-10.00">
        <request index="0" response="0000000" foes="0001000" cont="0"/>
        <request index="1" response="1110000" foes="1111000" cont="0"/>
        <request index="2" response="0100000" foes="0100000" cont="0"/>
        <request index="3" response="1100011" foes="1100011" cont="0"/>
        <request index="4" response="0000000" foes="0000010" cont="0"/>
        <request index="5" response="0000000" foes="0001110" cont="0"/>
        <request index="6" response="0000000" foes="0001010" cont="0"/>
    </junction>
    <junction id="mid" type="priority" x="150.00" y="0.00" incLanes="we1_0 we1_1 ew1_0" intLanes="" shape="145.00,5.00 155.00,5.00 155.00,-7.00 145.00,-7.00">
        <request index="0" response="000" foes="010" cont="0"/>
        <request index="1" response="001" foes="001" cont="0"/>
        <request index="2" response="000" foes="000" cont="0"/>
    </junction>
    <junction id="east" type="traffic_light" x="300.00" y="0.00" incLanes="north_0 north_1 we2_0 :east_w0_0" intLanes="" shape="290.00,10.00 305.00,10.00 305.00,-5.00 290.00,-5.00">
        <request index="0" response="1000" foes="1010" cont="0"/>
        <request index="1" response="1001" foes="1001" cont="0"/>
        <request index="2" response="1000" foes="1000" cont="0"/>
        <request index="3" response="0000" foes="0111" cont="0"/>
    </junction>
    <junction id="w" type="dead_end" x="-200.00" y="0.00" incLanes="westward_0" intLanes="" shape="-200.00,4.00 -200.00,-7.00"/>
    <junction id="s" type="dead_end" x="0.00" y="-200.00" incLanes="southward_0" intLanes="" shape="-4.00,-200.00 4.00,-200.00"/>
    <junction id="n" type="dead_end" x="300.00" y="200.00" incLanes="out_0" intLanes="" shape="304.00,200.00 293.00,200.00"/>

    <connection from="ew2" to="westward" fromLane="0" toLane="0" tl="west" linkIndex="0" dir="s" state="O"/>
    <connection from="ew2" to="southward" fromLane="0" toLane="0" tl="west" linkIndex="1" dir="l" state="o"/>
    <connection from="south" to="we1" fromLane="0" toLane="0" tl="west" linkIndex="2" dir="r" state="o"/>
    <connection from="south" to="westward" fromLane="0" toLane="0" tl="west" linkIndex="3" dir="l" state="o"/>
    <connection from="in" to="southward" fromLane="0" toLane="0" tl="west" linkIndex="4" dir="r" state="O"/>
    <connection from="in" to="we1" fromLane="0" toLane="0" via=":west_5_0" tl="west" linkIndex="5" dir="s" state="O"/>
    <connection from="in" to="we1" fromLane="1" toLane="1" via=":west_5_1" tl="west" linkIndex="6" dir="s" state="O"/>
    <connection from="we1" to="we2" fromLane="0" toLane="0" via=":mid_0_0" dir="s" state="M"/>
    <connection from="we1" to="we2" fromLane="1" toLane="0" via=":mid_0_1" dir="s" state="m"/>
    <connection from="ew1" to="ew2" fromLane="0" toLane="0" dir="s" state="M"/>
    <connection from="north" to="ew1" fromLane="0" toLane="0" tl="east" linkIndex="0" dir="r" state="o"/>
    <connection from="north" to="ew1" fromLane="1" toLane="0" tl="east" linkIndex="1" dir="r" state="o"/>
    <connection from="we2" to="out" fromLane="0" toLane="0" tl="east" linkIndex="2" dir="l" state="o"/>
    <connection from=":west_5" to="we1" fromLane="0" toLane="0" dir="s" state="M"/>
    <connection from=":west_5" to="we1" fromLane="1" toLane="1" dir="s" state="M"/>
    <connection from=":mid_0" to="we2" fromLane="0" toLane="0" dir="s" state="M"/>
    <connection from=":mid_0" to="we2" fromLane="1" toLane="0" dir="s" state="M"/>
    <connection from=":east_w0" to=":east_c0" fromLane="0" toLane="0" tl="east" linkIndex="3" dir="s" state="M"/>
    <connection from=":east_c0" to=":east_w1" fromLane="0" toLane="0" dir="s" state="M"/>
</net>
