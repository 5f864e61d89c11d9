namespace Keelson.Network.Dns;

/// <summary>Where the data of a type has names that a sender may have compressed (RFC 3597, section 4).</summary>
/// <param name="HeadBytes">Before the names.</param>
/// <param name="Names">How many follow each other.</param>
/// <param name="MayCompress">Every reader expects compression here: the type is one of RFC 1035.</param>
internal readonly record struct RecordLayout(int HeadBytes, int Names, bool MayCompress)
{
    public static RecordLayout Of(RecordType type) => (int)type switch
    {
        // NS, MD, MF, CNAME, MB, MG, MR, PTR
        2 or 3 or 4 or 5 or 7 or 8 or 9 or 12 => new(0, 1, MayCompress: true),
        // SOA, MINFO
        6 or 14 => new(0, 2, MayCompress: true),
        // MX
        15 => new(2, 1, MayCompress: true),
        // RP
        17 => new(0, 2, MayCompress: false),
        // AFSDB, RT, KX
        18 or 21 or 36 => new(2, 1, MayCompress: false),
        // PX
        26 => new(2, 2, MayCompress: false),
        // SRV
        33 => new(6, 1, MayCompress: false),
        // DNAME
        39 => new(0, 1, MayCompress: false),
        _ => default,
    };
}
