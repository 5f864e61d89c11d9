using Keelson.Store.Requests;

namespace Keelson.Tools.Keys.Lines;

/// <summary>Reads the records of a file one by one, and names the line of a bad one.</summary>
/// <param name="name">What messages call the input.</param>
internal sealed class RecordReader(Stream input, string name, KeyFormat format)
{
    private readonly ByteLines _lines = new(input);

    public string Name => name;

    /// <summary>The line of the last record.</summary>
    public long Line => _lines.Number;

    /// <summary>Null after the last one.</summary>
    /// <exception cref="IOException">A line is no record.</exception>
    public async ValueTask<KeyRecord?> ReadAsync(CancellationToken stop)
    {
        try
        {
            while (await _lines.ReadAsync(stop) is { } line)
            {
                if ((format == KeyFormat.Text ? TextLines.Read(line.Span) : JsonRecordReader.Read(line.Span))
                    is { } record)
                {
                    return Check(record);
                }
            }

            return null;
        }
        catch (FormatException exception)
        {
            throw new IOException($"{name}, line {Line}: {exception.Message}", exception);
        }
    }

    private static KeyRecord Check(KeyRecord record) => record switch
    {
        { Key.IsEmpty: true } => throw new FormatException("expected a key of at least one byte, found an empty one"),
        { TtlSeconds: < 0 or > RequestLimits.LeaseTtlSecondsMax } => throw new FormatException(
            $"expected a lease's seconds from 0 to {RequestLimits.LeaseTtlSecondsMax}, found {record.TtlSeconds}"),
        { Lease.Value: 0, TtlSeconds: > 0 } => throw new FormatException(
            "expected a lease for the seconds, found 0: choose another number"),
        _ => record,
    };
}
