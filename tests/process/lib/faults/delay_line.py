"""Delays Ethernet frames on a bridge, like netem, which many kernels lack. See `delay` in network.mjs.

A frame for the unused MAC address 02:01:HH:LL:PP:NN is sent on to 02:00:00:00:01:NN after 0xHHLL ms,
except that 0xPP percent of them are dropped.
Usage: delay_line.py BRIDGE. Ends when its standard input closes.
"""

import heapq
import itertools
import random
import select
import socket
import sys
import time

SOL_PACKET, PACKET_VNET_HDR, SO_RCVBUFFORCE, ETH_P_IP = 263, 15, 33, 0x0800
HEADER = 10  # struct virtio_net_hdr, which preserves offloaded checksums and segmentation

wire = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, 0)
wire.setsockopt(SOL_PACKET, PACKET_VNET_HDR, 1)
wire.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 1 << 24)
wire.bind((sys.argv[1], ETH_P_IP))
print("ready", flush=True)

waiting = []  # a heap of (due, order, frame)
order = itertools.count()
while True:
    timeout = max(0, waiting[0][0] - time.monotonic()) if waiting else None
    readable = select.select([wire, sys.stdin], [], [], timeout)[0]
    if sys.stdin in readable:
        break
    if wire in readable:
        frame = bytearray(wire.recv(1 << 17))
        if frame[HEADER : HEADER + 2] == b"\x02\x01" and random.randrange(100) >= frame[HEADER + 4]:
            delay = int.from_bytes(frame[HEADER + 2 : HEADER + 4], "big") / 1000
            frame[HEADER : HEADER + 5] = b"\x02\x00\x00\x00\x01"
            heapq.heappush(waiting, (time.monotonic() + delay, next(order), frame))
    while waiting and waiting[0][0] <= time.monotonic():
        wire.send(heapq.heappop(waiting)[2])
