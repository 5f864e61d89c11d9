namespace Keelson.Rpc.Server.Http2;

/// <summary>The value of the header "date", formatted once a second.</summary>
internal static class HttpDate
{
    private static string _text = "";
    private static long _second = -1;

    public static string Now
    {
        get
        {
            long second = Environment.TickCount64 / 1000;
            if (second != Volatile.Read(ref _second))
            {
                _text = TimeProvider.System.GetUtcNow().ToString("R", CultureInfo.InvariantCulture);
                Volatile.Write(ref _second, second);
            }

            return _text;
        }
    }
}
