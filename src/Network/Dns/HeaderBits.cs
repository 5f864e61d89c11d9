namespace Keelson.Network.Dns;

/// <summary>The second word of a message, without the response code.</summary>
[Flags]
internal enum HeaderBits
{
    None = 0,
    CheckingDisabled = 0x0010,
    AuthenticData = 0x0020,
    RecursionAvailable = 0x0080,
    RecursionDesired = 0x0100,
    Truncated = 0x0200,
    Authoritative = 0x0400,

    /// <summary>Four bits, none of which is set in a standard query.</summary>
    Opcode = 0x0800 | 0x1000 | 0x2000 | 0x4000,
    Response = 0x8000,
}
