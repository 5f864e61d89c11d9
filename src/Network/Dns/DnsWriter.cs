using System.Buffers.Binary;

namespace Keelson.Network.Dns;

/// <summary>Writes a message, with compressed names, as far as there is room.</summary>
internal ref struct DnsWriter
{
    /// <summary>The size that every client accepts. A header, a question and the EDNS record always fit.</summary>
    public const int BufferMin = 512;

    private const int EdnsBytes = 11;
    private const int PointerBits = 0xc000;
    private const int PointerTargetMax = 0x3fff;

    /// <summary>The offsets of names and suffixes already written, for compression.</summary>
    private readonly Dictionary<string, int>.AlternateLookup<ReadOnlySpan<char>> _offsets =
        new Dictionary<string, int>(StringComparer.Ordinal).GetAlternateLookup<ReadOnlySpan<char>>();

    private Span<byte> _buffer;
    private int _at = DnsMessage.HeaderBytes;
    private bool _isFull;

    private DnsWriter(Span<byte> buffer)
    {
        _buffer = buffer;
    }

    /// <summary>
    /// Answers that do not fit are left out, and the message says that it is truncated. Additional records are a
    /// courtesy: they are left out together and silently.
    /// </summary>
    /// <returns>The length of the message.</returns>
    public static int Write(DnsMessage message, Span<byte> buffer)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(buffer.Length, BufferMin);
        return new DnsWriter(buffer[..^(message.Edns is null ? 0 : EdnsBytes)]).WriteAll(message, buffer);
    }

    private int WriteAll(DnsMessage message, Span<byte> whole)
    {
        if (message.Question is { } question)
        {
            WriteName(question.Name, mayCompress: false);
            message.RawName?.CopyTo(_buffer[DnsMessage.HeaderBytes..]);
            WriteWord((int)question.Type);
            WriteWord(question.Class);
        }

        int answers = WriteSection(message.Answers);
        int authority = WriteSection(message.Authority);
        HeaderBits bits = message.Bits | (_isFull ? HeaderBits.Truncated : HeaderBits.None);
        int needed = _at;
        int additional = WriteSection(message.Additional);
        if (_isFull)
        {
            (_at, additional, _isFull) = (needed, 0, false);
        }

        _buffer = whole;
        if (message.Edns is { } edns)
        {
            WriteEdns(edns, message.Code);
            additional++;
        }

        int length = _at;
        _at = 0;
        WriteWord(message.Id);
        WriteWord((int)bits | ((int)message.Code & 0xf));
        WriteWord(message.Question is null ? 0 : 1);
        WriteWord(answers);
        WriteWord(authority);
        WriteWord(additional);
        return length;
    }

    /// <returns>How many records fitted.</returns>
    private int WriteSection(IReadOnlyList<ResourceRecord> records)
    {
        for (int index = 0; index < records.Count; index++)
        {
            int start = _at;
            WriteRecord(records[index]);
            if (_isFull)
            {
                _at = start;
                return index;
            }
        }

        return records.Count;
    }

    private void WriteRecord(ResourceRecord record)
    {
        WriteName(record.Name, mayCompress: true);
        WriteWord((int)record.Type);
        WriteWord(Question.Internet);
        WriteWord((int)(record.Ttl >> 16));
        WriteWord((int)(record.Ttl & 0xffff));
        WriteWord(0);
        int start = _at;
        WriteBytes(record.Head);
        foreach (string target in record.Targets)
        {
            WriteName(target, RecordLayout.Of(record.Type).MayCompress);
        }

        WriteBytes(record.Tail);
        if (!_isFull)
        {
            BinaryPrimitives.WriteUInt16BigEndian(_buffer[(start - sizeof(ushort))..], (ushort)(_at - start));
        }
    }

    private void WriteEdns(Edns edns, ResponseCode code)
    {
        WriteBytes([0]);
        WriteWord((int)RecordType.Opt);
        WriteWord(edns.DatagramBytesMax);
        WriteBytes([(byte)((int)code >> 4), edns.Version]);
        WriteWord(edns.WantsSignatures ? (int)Edns.WantsSignaturesBit : 0);
        WriteWord(0);
    }

    private void WriteName(ReadOnlySpan<char> name, bool mayCompress)
    {
        while (!name.IsEmpty)
        {
            if (mayCompress && _offsets.TryGetValue(name, out int offset))
            {
                WriteWord(PointerBits | offset);
                return;
            }

            if (_at <= PointerTargetMax)
            {
                _offsets.TryAdd(name, _at);
            }

            int dot = name.IndexOf('.');
            WriteLabel(dot < 0 ? name : name[..dot]);
            name = dot < 0 ? [] : name[(dot + 1)..];
        }

        WriteBytes([0]);
    }

    private void WriteLabel(ReadOnlySpan<char> label)
    {
        WriteBytes([(byte)label.Length]);
        Span<byte> bytes = Take(label.Length);
        for (int index = 0; index < bytes.Length; index++)
        {
            bytes[index] = (byte)(label[index] == DomainName.InnerDot ? '.' : label[index]);
        }
    }

    private void WriteWord(int word) => WriteBytes([(byte)(word >> 8), (byte)(word & 0xff)]);

    private void WriteBytes(scoped ReadOnlySpan<byte> bytes) => _ = bytes.TryCopyTo(Take(bytes.Length));

    private Span<byte> Take(int count)
    {
        _isFull |= count > _buffer.Length - _at;
        if (_isFull)
        {
            return [];
        }

        _at += count;
        return _buffer.Slice(_at - count, count);
    }
}
