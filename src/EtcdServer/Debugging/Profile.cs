using System.IO.Compression;
using System.Text;
using Keelson.Base.Codec;

namespace Keelson.EtcdServer.Debugging;

/// <summary>
/// A profile in the format of pprof (github.com/google/pprof, proto/profile.proto), with one value for each name.
/// </summary>
internal sealed class Profile
{
    private const int SampleTypeField = 1;
    private const int SampleField = 2;
    private const int LocationField = 4;
    private const int FunctionField = 5;
    private const int StringField = 6;
    private const int TimeField = 9;
    private const int DurationField = 10;

    private readonly Dictionary<string, long> _values = new(StringComparer.Ordinal);
    private readonly string _type;
    private readonly string _unit;

    /// <param name="unit">The unit of the values.</param>
    public Profile(string type, string unit)
    {
        _type = type;
        _unit = unit;
    }

    /// <summary>How long the profile was measured.</summary>
    public TimeSpan Duration { get; init; }

    public void Add(string name, long value) => _values[name] = _values.GetValueOrDefault(name) + value;

    /// <summary>The profile, compressed as pprof takes it.</summary>
    public byte[] ToBytes()
    {
        var message = new ProtoBuffer();
        // Strings are indexes into this table, whose first entry must be empty.
        string[] names = [.. _values.Keys];
        string[] texts = ["", _type, _unit, .. names];
        int type = message.BeginMessage(SampleTypeField);
        message.Int64(1, 1);
        message.Int64(2, 2);
        message.EndMessage(type);
        for (int number = 1; number <= names.Length; number++)
        {
            WriteSample(message, number, _values[names[number - 1]], Array.IndexOf(texts, names[number - 1], 3));
        }

        foreach (string text in texts)
        {
            message.Message(StringField, Encoding.UTF8.GetBytes(text));
        }

        message.Int64(TimeField, (DateTime.UtcNow - DateTime.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick);
        message.Int64(DurationField, (long)Duration.TotalNanoseconds);
        using var packed = new MemoryStream();
        using (var compressor = new GZipStream(packed, CompressionLevel.Fastest))
        {
            compressor.Write(message.Written);
        }

        message.Release();
        return packed.ToArray();
    }

    /// <summary>Each name becomes a function with a location of its own.</summary>
    private static void WriteSample(ProtoBuffer message, int number, long value, int text)
    {
        int sample = message.BeginMessage(SampleField);
        message.Int64(1, number);
        message.Varint(2, (ulong)value);
        message.EndMessage(sample);
        int location = message.BeginMessage(LocationField);
        message.Int64(1, number);
        int line = message.BeginMessage(4);
        message.Int64(1, number);
        message.EndMessage(line);
        message.EndMessage(location);
        int function = message.BeginMessage(FunctionField);
        message.Int64(1, number);
        message.Int64(2, text);
        message.EndMessage(function);
    }
}
