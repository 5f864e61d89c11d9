using Microsoft.Extensions.Logging;

namespace Keelson.Store.Host.Diagnostics;

/// <summary>
/// Warns, once per store, that <c>"jobs/"</c> is a single key where a prefix was probably meant. The call proceeds,
/// since refusing it would break programs that have such keys.
/// </summary>
/// <param name="logger">Null for standard error: a beginner's program has no logger yet.</param>
/// <param name="exists">Whether a key exists.</param>
internal sealed class PrefixWarning(ILogger? logger, Func<Bytes, bool> exists)
{
    private int _isLogged;

    public void Check(KeyRange keys)
    {
        if (!keys.MayMeanPrefix || _isLogged != 0 || exists(keys.Start) || Interlocked.Exchange(ref _isLogged, 1) != 0)
        {
            return;
        }

        string advice = $"\"{keys.Start}\" stands for one key, which does not exist: write "
            + $"KeyRange.Prefix(\"{keys.Start}\") for the keys that begin with it, or KeyRange.Single for this one";
        if (logger is null)
        {
            Console.Error.WriteLine($"{StoreLog.Category}: {advice}");
        }
        else
        {
            logger.NoPrefix(advice);
        }
    }
}
