using System.Buffers.Binary;

namespace Keelson.Network.Dns;

/// <summary>
/// Parses an untrusted message. Malformed input causes no exception, and work is bounded by its length.
/// </summary>
internal ref struct DnsReader
{
    private const int PointerBits = 0xc0;
    private const int CodeBits = 0x000f;

    /// <summary>A name has no more labels than that, and a sender needs no more pointers than labels.</summary>
    private const int PointersMax = 127;

    private readonly ReadOnlySpan<byte> _bytes;
    private int _at = DnsMessage.HeaderBytes;
    private bool _isBroken;
    private Edns? _edns;
    private int _upperCode;

    private DnsReader(ReadOnlySpan<byte> bytes)
    {
        _bytes = bytes;
    }

    /// <returns>The id, bits and code alone; null if the bytes are too few even for those.</returns>
    public static DnsMessage? ReadHeader(ReadOnlySpan<byte> bytes) => bytes.Length < DnsMessage.HeaderBytes
        ? null
        : new DnsMessage
        {
            Id = WordAt(bytes, 0),
            Bits = (HeaderBits)(WordAt(bytes, 1) & ~CodeBits),
            Code = (ResponseCode)(WordAt(bytes, 1) & CodeBits),
        };

    /// <returns>Null if the bytes are no message with at most one question.</returns>
    public static DnsMessage? Read(ReadOnlySpan<byte> bytes) =>
        ReadHeader(bytes) is { } header && WordAt(bytes, 2) <= 1 ? new DnsReader(bytes).ReadBody(header) : null;

    private static ushort WordAt(ReadOnlySpan<byte> bytes, int index) =>
        BinaryPrimitives.ReadUInt16BigEndian(bytes[(index * sizeof(ushort))..]);

    private DnsMessage? ReadBody(DnsMessage header)
    {
        DnsMessage asked = WordAt(_bytes, 2) == 0 ? header : ReadQuestion(header);
        if (_isBroken)
        {
            return null;
        }

        DnsMessage whole = asked with
        {
            Answers = ReadSection(WordAt(_bytes, 3), mayHaveEdns: false),
            Authority = ReadSection(WordAt(_bytes, 4), mayHaveEdns: false),
            Additional = ReadSection(WordAt(_bytes, 5), mayHaveEdns: true),
            Edns = _edns,
            Code = (ResponseCode)((int)header.Code | (_upperCode << 4)),
        };

        // Some servers cut a long response in the middle of a record.
        return !_isBroken ? whole : header.Has(HeaderBits.Truncated) && header.Has(HeaderBits.Response) ? asked : null;
    }

    private DnsMessage ReadQuestion(DnsMessage header)
    {
        string name = ReadName();
        byte[] rawName = _bytes[DnsMessage.HeaderBytes.._at].ToArray();
        return header with { RawName = rawName, Question = new Question(name, (RecordType)ReadWord(), ReadWord()) };
    }

    private List<ResourceRecord> ReadSection(int count, bool mayHaveEdns)
    {
        List<ResourceRecord> records = [];
        for (int index = 0; index < count && !_isBroken; index++)
        {
            string name = ReadName();
            var type = (RecordType)ReadWord();
            ushort recordClass = ReadWord();
            uint ttl = ((uint)ReadWord() << 16) | ReadWord();
            int length = ReadWord();
            if (type == RecordType.Opt)
            {
                _isBroken |= !mayHaveEdns || _edns is not null || name.Length > 0;
                _edns = new Edns(recordClass, (ttl & Edns.WantsSignaturesBit) != 0, (byte)((ttl >> 16) & 0xff));
                _upperCode = (int)(ttl >> 24);
                Take(length);
            }
            else if (recordClass == Question.Internet)
            {
                // RFC 2181: a time with the highest bit set is zero.
                records.Add(ReadData(name, type, ttl > int.MaxValue ? 0 : ttl, _at + length));
            }
            else
            {
                Take(length);
            }
        }

        return records;
    }

    private ResourceRecord ReadData(string name, RecordType type, uint ttl, int end)
    {
        var layout = RecordLayout.Of(type);
        byte[] head = Take(layout.Names == 0 ? end - _at : layout.HeadBytes).ToArray();
        string[] targets = layout.Names switch
        {
            0 => [],
            1 => [ReadName()],
            _ => [ReadName(), ReadName()],
        };
        return new ResourceRecord(name, type, ttl, head, targets, Take(end - _at).ToArray());
    }

    private string ReadName()
    {
        Span<char> name = stackalloc char[DomainName.LengthMax + 1];
        int length = 0;
        int at = _at;
        int start = _at;
        int pointers = 0;
        while (at < _bytes.Length)
        {
            int size = _bytes[at];
            if (size == 0)
            {
                if (pointers == 0)
                {
                    _at = at + 1;
                }

                return new string(name[..Math.Max(0, length - 1)]);
            }

            if (size >= PointerBits && at + 1 < _bytes.Length && pointers < PointersMax)
            {
                int target = ((size - PointerBits) << 8) | _bytes[at + 1];
                if (pointers++ == 0)
                {
                    _at = at + 2;
                }

                // Each pointer must lead to before all that was read of the name, which rules out loops.
                start = target >= DnsMessage.HeaderBytes && target < start ? target : _bytes.Length;
                at = start;
            }
            else if (size <= DomainName.LabelLengthMax && at + size < _bytes.Length && length + size < name.Length)
            {
                CopyLabel(_bytes.Slice(at + 1, size), name[length..]);
                length += size + 1;
                at += size + 1;
            }
            else
            {
                break;
            }
        }

        _isBroken = true;
        return "";
    }

    private static void CopyLabel(ReadOnlySpan<byte> label, Span<char> name)
    {
        for (int index = 0; index < label.Length; index++)
        {
            char one = (char)label[index];
            name[index] = one == '.' ? DomainName.InnerDot : char.IsAsciiLetterUpper(one) ? (char)(one | 0x20) : one;
        }

        name[label.Length] = '.';
    }

    private ushort ReadWord() => Take(sizeof(ushort)) is [byte high, byte low] ? (ushort)((high << 8) | low) : default;

    private ReadOnlySpan<byte> Take(int count)
    {
        _isBroken |= count < 0 || count > _bytes.Length - _at;
        if (_isBroken)
        {
            return [];
        }

        _at += count;
        return _bytes.Slice(_at - count, count);
    }
}
