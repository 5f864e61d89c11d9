namespace Keelson.Network.Dns;

/// <summary>The types of records that the server treats specially. All other numbers pass through it.</summary>
internal enum RecordType : ushort
{
    None = 0,
    A = 1,
    NS = 2,
    Cname = 5,
    Soa = 6,
    Ptr = 12,
    Txt = 16,
    Aaaa = 28,
    Srv = 33,
    Opt = 41,
    Ixfr = 251,
    Axfr = 252,
    Any = 255,
}
