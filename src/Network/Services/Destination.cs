namespace Keelson.Network.Services;

/// <summary>What a client connects to.</summary>
/// <param name="Address">Null for every address of the node.</param>
/// <param name="Protocol">As nft writes it.</param>
/// <param name="Port">The port at that address.</param>
internal readonly record struct Destination(IPAddress? Address, string Protocol, int Port)
{
    /// <summary>The destination counts only while the address is the machine's own, which the kernel checks.</summary>
    public bool IsLocalOnly { get; init; }

    /// <summary>The destination as a key of an nftables map.</summary>
    public override string ToString() => Address is null ? $"{Protocol} . {Port}" : $"{Address} . {Protocol} . {Port}";
}
