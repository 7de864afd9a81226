<?xml version="1.0" encoding="UTF-8"?>
<net version="1.9" junctionCornerDetail="5" limitTurnSpeed="5.50" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:noNamespaceSchemaLocation="http://sumo.dlr.de/xsd/net_file.xsd">
    <location netOffset="300.00,300.00" convBoundary="0.00,0.00,900.00,600.00" origBoundary="-300.00,-300.00,600.00,300.00" projParameter="!"/>
    <edge id="10_bay" from="10" to="bay">
        <lane id="10_bay_0" index="0" speed="13.90" length="250.00" shape="0.00,295.20 246.00,295.20"/>
        <lane id="10_bay_1" index="1" speed="13.90" length="250.00" shape="0.00,298.40 246.00,298.40"/>
    </edge>
    <edge id="11_1" from="11" to="1">
        <lane id="11_1_0" index="0" speed="13.90" length="300.00" shape="295.20,600.00 295.20,310.40"/>
        <lane id="11_1_1" index="1" speed="13.90" length="300.00" shape="298.40,600.00 298.40,310.40"/>
    </edge>
    <edge id="12_1" from="12" to="1">
        <lane id="12_1_0" index="0" speed="13.90" length="300.00" shape="304.80,0.00 304.80,286.40"/>
        <lane id="12_1_1" index="1" speed="13.90" length="300.00" shape="301.60,0.00 301.60,286.40"/>
    </edge>
    <edge id="1_10" from="1" to="10">
        <lane id="1_10_0" index="0" speed="13.90" length="300.00" shape="289.60,301.60 0.00,301.60"/>
    </edge>
    <edge id="1_11" from="1" to="11">
        <lane id="1_11_0" index="0" speed="13.90" length="300.00" shape="301.60,310.40 301.60,600.00"/>
    </edge>
    <edge id="1_12" from="1" to="12">
        <lane id="1_12_0" index="0" speed="13.90" length="300.00" shape="298.40,286.40 298.40,0.00"/>
    </edge>
    <edge id="1_3" from="1" to="3">
        <lane id="1_3_0" index="0" speed="13.90" length="150.00" shape="310.40,295.20 450.00,295.20"/>
        <lane id="1_3_1" index="1" speed="13.90" length="150.00" shape="310.40,298.40 450.00,298.40"/>
    </edge>
    <edge id="20_2" from="20" to="2">
        <lane id="20_2_0" index="0" speed="13.90" length="300.00" shape="900.00,304.80 607.20,304.80"/>
        <lane id="20_2_1" index="1" speed="13.90" length="300.00" shape="900.00,301.60 607.20,301.60"/>
    </edge>
    <edge id="21_2" from="21" to="2">
        <lane id="21_2_0" index="0" speed="13.90" length="300.00" shape="598.40,600.00 598.40,310.40"/>
    </edge>
    <edge id="22_2" from="22" to="2">
        <lane id="22_2_0" index="0" speed="13.90" length="300.00" shape="601.60,0.00 601.60,289.60"/>
    </edge>
    <edge id="2_20" from="2" to="20">
        <lane id="2_20_0" index="0" speed="13.90" length="300.00" shape="607.20,295.20 900.00,295.20"/>
        <lane id="2_20_1" index="1" speed="13.90" length="300.00" shape="607.20,298.40 900.00,298.40"/>
    </edge>
    <edge id="2_21" from="2" to="21">
        <lane id="2_21_0" index="0" speed="13.90" length="300.00" shape="601.60,310.40 601.60,600.00"/>
    </edge>
    <edge id="2_22" from="2" to="22">
        <lane id="2_22_0" index="0" speed="13.90" length="300.00" shape="598.40,289.60 598.40,0.00"/>
    </edge>
    <edge id="2_3" from="2" to="3">
        <lane id="2_3_0" index="0" speed="13.90" length="150.00" shape="592.80,304.80 450.00,304.80"/>
        <lane id="2_3_1" index="1" speed="13.90" length="150.00" shape="592.80,301.60 450.00,301.60"/>
    </edge>
    <edge id="3_1" from="3" to="1">
        <lane id="3_1_0" index="0" speed="13.90" length="150.00" shape="450.00,304.80 310.40,304.80"/>
        <lane id="3_1_1" index="1" speed="13.90" length="150.00" shape="450.00,301.60 310.40,301.60"/>
    </edge>
    <edge id="3_2" from="3" to="2">
        <lane id="3_2_0" index="0" speed="13.90" length="150.00" shape="450.00,295.20 592.80,295.20"/>
        <lane id="3_2_1" index="1" speed="13.90" length="150.00" shape="450.00,298.40 592.80,298.40"/>
    </edge>
    <edge id="bay_1" from="bay" to="1">
        <lane id="bay_1_0" index="0" speed="13.90" length="50.00" shape="254.00,292.00 289.60,292.00"/>
        <lane id="bay_1_1" index="1" speed="13.90" length="50.00" shape="254.00,295.20 289.60,295.20"/>
        <lane id="bay_1_2" index="2" speed="13.90" length="50.00" shape="254.00,298.40 289.60,298.40"/>
    </edge>
    <tlLogic id="1" type="static" programID="0" offset="0">
        <phase duration="33" state="rrrGGgrrrGGGg"/>
        <phase duration="3"  state="rrryygrrryyyg"/>
        <phase duration="6"  state="rrrrrGrrrrrrG"/>
        <phase duration="3"  state="rrrrryrrrrrry"/>
        <phase duration="33" state="GGgrrrGGgrrrr"/>
        <phase duration="3"  state="yygrrryygrrrr"/>
        <phase duration="6"  state="rrGrrrrrGrrrr"/>
        <phase duration="3"  state="rryrrrrryrrrr"/>
    </tlLogic>
    <tlLogic id="2" type="static" programID="0" offset="0">
        <phase duration="42" state="rrrGGGgrrrGGGg"/>
        <phase duration="3"  state="rrryyyyrrryyyy"/>
        <phase duration="42" state="GGgrrrrGGgrrrr"/>
        <phase duration="3"  state="yyyrrrryyyrrrr"/>
    </tlLogic>
    <junction id="1" type="traffic_light" x="300.00" y="300.00" incLanes="11_1_0 11_1_1 3_1_0 3_1_1 12_1_0 12_1_1 bay_1_0 bay_1_1 bay_1_2">
        <request index="0"  response="0000000010000" foes="0000100010000"/>
        <request index="1"  response="1111000110000" foes="1111100110000"/>
        <request index="2"  response="1110010110000" foes="1110010110000"/>
        <request index="3"  response="0000000000000" foes="1000010000000"/>
        <request index="4"  response="0000000000000" foes="1000110000111"/>
        <request index="5"  response="0111000000000" foes="0111110000110"/>
        <request index="6"  response="0110000000000" foes="0110000000000"/>
        <request index="7"  response="1110000111000" foes="1110000111100"/>
        <request index="8"  response="1110000110011" foes="1110000110011"/>
        <request index="9"  response="0000000000000" foes="0000000100010"/>
        <request index="10" response="0000000000000" foes="0000111100110"/>
        <request index="11" response="0000000000000" foes="0000111100110"/>
        <request index="12" response="0000000011000" foes="0000110011110"/>
    </junction>
    <junction id="10" type="dead_end" x="0.00" y="300.00" incLanes="1_10_0"/>
    <junction id="11" type="dead_end" x="300.00" y="600.00" incLanes="1_11_0"/>
    <junction id="12" type="dead_end" x="300.00" y="0.00" incLanes="1_12_0"/>
    <junction id="2" type="traffic_light" x="600.00" y="300.00" incLanes="21_2_0 20_2_0 20_2_1 22_2_0 3_2_0 3_2_1">
        <request index="0"  response="00000000110000" foes="00000000110000"/>
        <request index="1"  response="11110001110000" foes="11111001110000"/>
        <request index="2"  response="11100101110000" foes="11100101110000"/>
        <request index="3"  response="00000000000000" foes="10000100000000"/>
        <request index="4"  response="00000000000000" foes="10001100000111"/>
        <request index="5"  response="00000000000000" foes="10001100000111"/>
        <request index="6"  response="01110000000000" foes="01111100000110"/>
        <request index="7"  response="01100000000000" foes="01100000000000"/>
        <request index="8"  response="11100001111000" foes="11100001111100"/>
        <request index="9"  response="11100001110010" foes="11100001110010"/>
        <request index="10" response="00000000000000" foes="00000001000010"/>
        <request index="11" response="00000000000000" foes="00001111000110"/>
        <request index="12" response="00000000000000" foes="00001111000110"/>
        <request index="13" response="00000000111000" foes="00001100111110"/>
    </junction>
    <junction id="20" type="dead_end" x="900.00" y="300.00" incLanes="2_20_0 2_20_1"/>
    <junction id="21" type="dead_end" x="600.00" y="600.00" incLanes="2_21_0"/>
    <junction id="22" type="dead_end" x="600.00" y="0.00" incLanes="2_22_0"/>
    <junction id="3" type="priority" x="450.00" y="300.00" incLanes="2_3_0 2_3_1 1_3_0 1_3_1">
        <request index="0" response="0000" foes="0000"/>
        <request index="1" response="0000" foes="0000"/>
        <request index="2" response="0000" foes="0000"/>
        <request index="3" response="0000" foes="0000"/>
    </junction>
    <junction id="bay" type="priority" x="250.00" y="300.00" incLanes="10_bay_0 10_bay_1">
        <request index="0" response="000" foes="000"/>
        <request index="1" response="000" foes="000"/>
        <request index="2" response="000" foes="000"/>
    </junction>
    <connection from="10_bay" to="bay_1" fromLane="0" toLane="0" dir="s" state="M"/>
    <connection from="10_bay" to="bay_1" fromLane="1" toLane="1" dir="s" state="M"/>
    <connection from="10_bay" to="bay_1" fromLane="1" toLane="2" dir="s" state="M"/>
    <connection from="11_1" to="1_10" fromLane="0" toLane="0" tl="1" linkIndex="0" dir="r" state="o"/>
    <connection from="11_1" to="1_12" fromLane="0" toLane="0" tl="1" linkIndex="1" dir="s" state="o"/>
    <connection from="11_1" to="1_3" fromLane="1" toLane="1" tl="1" linkIndex="2" dir="l" state="o"/>
    <connection from="12_1" to="1_3" fromLane="0" toLane="0" tl="1" linkIndex="6" dir="r" state="o"/>
    <connection from="12_1" to="1_11" fromLane="0" toLane="0" tl="1" linkIndex="7" dir="s" state="o"/>
    <connection from="12_1" to="1_10" fromLane="1" toLane="0" tl="1" linkIndex="8" dir="l" state="o"/>
    <connection from="1_3" to="3_2" fromLane="0" toLane="0" dir="s" state="M"/>
    <connection from="1_3" to="3_2" fromLane="1" toLane="1" dir="s" state="M"/>
    <connection from="20_2" to="2_21" fromLane="0" toLane="0" tl="2" linkIndex="3" dir="r" state="O"/>
    <connection from="20_2" to="2_3" fromLane="0" toLane="0" tl="2" linkIndex="4" dir="s" state="O"/>
    <connection from="20_2" to="2_3" fromLane="1" toLane="1" tl="2" linkIndex="5" dir="s" state="O"/>
    <connection from="20_2" to="2_22" fromLane="1" toLane="0" tl="2" linkIndex="6" dir="l" state="o"/>
    <connection from="21_2" to="2_3" fromLane="0" toLane="0" tl="2" linkIndex="0" dir="r" state="o"/>
    <connection from="21_2" to="2_22" fromLane="0" toLane="0" tl="2" linkIndex="1" dir="s" state="o"/>
    <connection from="21_2" to="2_20" fromLane="0" toLane="1" tl="2" linkIndex="2" dir="l" state="o"/>
    <connection from="22_2" to="2_20" fromLane="0" toLane="0" tl="2" linkIndex="7" dir="r" state="o"/>
    <connection from="22_2" to="2_21" fromLane="0" toLane="0" tl="2" linkIndex="8" dir="s" state="o"/>
    <connection from="22_2" to="2_3" fromLane="0" toLane="1" tl="2" linkIndex="9" dir="l" state="o"/>
    <connection from="2_3" to="3_1" fromLane="0" toLane="0" dir="s" state="M"/>
    <connection from="2_3" to="3_1" fromLane="1" toLane="1" dir="s" state="M"/>
    <connection from="3_1" to="1_11" fromLane="0" toLane="0" tl="1" linkIndex="3" dir="r" state="O"/>
    <connection from="3_1" to="1_10" fromLane="0" toLane="0" tl="1" linkIndex="4" dir="s" state="O"/>
    <connection from="3_1" to="1_12" fromLane="1" toLane="0" tl="1" linkIndex="5" dir="l" state="o"/>
    <connection from="3_2" to="2_22" fromLane="0" toLane="0" tl="2" linkIndex="10" dir="r" state="O"/>
    <connection from="3_2" to="2_20" fromLane="0" toLane="0" tl="2" linkIndex="11" dir="s" state="O"/>
    <connection from="3_2" to="2_20" fromLane="1" toLane="1" tl="2" linkIndex="12" dir="s" state="O"/>
    <connection from="3_2" to="2_21" fromLane="1" toLane="0" tl="2" linkIndex="13" dir="l" state="o"/>
    <connection from="bay_1" to="1_12" fromLane="0" toLane="0" tl="1" linkIndex="9" dir="r" state="O"/>
    <connection from="bay_1" to="1_3" fromLane="0" toLane="0" tl="1" linkIndex="10" dir="s" state="O"/>
    <connection from="bay_1" to="1_3" fromLane="1" toLane="1" tl="1" linkIndex="11" dir="s" state="O"/>
    <connection from="bay_1" to="1_11" fromLane="2" toLane="0" tl="1" linkIndex="12" dir="l" state="o"/>
</net>
