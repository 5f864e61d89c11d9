namespace Keelson.Tools.Keys;

/// <summary>Counts keys, and says how far long work is. Short work prints nothing.</summary>
/// <param name="total">Null if it is not known.</param>
internal sealed class KeyProgress(string verb, long? total, TextWriter output, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private long _reported = time.GetTimestamp();

    public KeyProgress(string verb, long? total)
        : this(verb, total, Console.Error, TimeProvider.System)
    {
    }

    public long Done { get; private set; }

    public static string Count(long keys) => keys == 1 ? "1 key" : $"{keys} keys";

    public void Add(long keys)
    {
        Done += keys;
        if (time.GetElapsedTime(_reported) >= Interval)
        {
            _reported = time.GetTimestamp();
            output.WriteLine(total is { } all ? $"{Done} of {Count(all)} {verb}" : $"{Count(Done)} {verb}");
        }
    }
}
