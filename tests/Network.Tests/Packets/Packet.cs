namespace Keelson.Network.Tests.Packets;

/// <summary>The first packet of a connection.</summary>
internal sealed record Packet(IPAddress Source, IPAddress Address, string Protocol, int Port);
