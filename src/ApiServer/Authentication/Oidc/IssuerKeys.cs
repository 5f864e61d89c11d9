using Keelson.ApiServer.Authentication.Configuration;
using Keelson.ApiServer.Requests;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.Tokens;

namespace Keelson.ApiServer.Authentication.Oidc;

/// <summary>The keys of an issuer, as it last published them. They stay while it cannot be reached.</summary>
internal sealed class IssuerKeys(IssuerAddress address, TimeProvider time, ILogger logger)
{
    /// <summary>
    /// The minimum time between two fetches. Anyone can trigger one, by sending a token with an unknown key.
    /// </summary>
    public static readonly TimeSpan FetchIntervalMin = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Keys are fetched again at this age, so that a withdrawn key stops working even if no token names a new one.
    /// </summary>
    public static readonly TimeSpan AgeMax = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan FetchTimeout = TimeSpan.FromSeconds(10);

    /// <summary>A lasting failure is logged again, so that silence means that the issuer is no longer used.</summary>
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private volatile SecurityKey[]? _keys;
    private volatile string? _hash;
    private volatile string _error = "";
    private Task? _fetching;
    private long _endedAt;
    private long _loggedAt;

    public IssuerAddress Address => address;

    /// <summary>Null as long as none were fetched.</summary>
    public SecurityKey[]? Current => _keys;

    /// <summary>The hash of the document that had the current keys.</summary>
    public string? Hash => _hash;

    public LastOutcomes Fetches { get; } = new(time);

    /// <summary>Why the last fetch failed; empty if it did not.</summary>
    public string Error => _error;

    /// <summary>Fetches the keys, unless a fetch is in progress or has just finished.</summary>
    public Task RefreshAsync() => RefreshAsync(FetchIntervalMin);

    /// <summary>Fetches the keys if they are missing or old.</summary>
    public Task MaintainAsync() => RefreshAsync(_error.Length > 0 ? FetchIntervalMin : AgeMax);

    private Task RefreshAsync(TimeSpan after)
    {
        lock (_lock)
        {
            return _fetching is null || (_fetching.IsCompleted && time.GetElapsedTime(_endedAt) >= after)
                ? _fetching = FetchAsync()
                : _fetching;
        }
    }

    private async Task FetchAsync()
    {
        await Task.Yield();
        using var timeout = new CancellationTokenSource(FetchTimeout, time);
        try
        {
            (_keys, _hash) = await address.FetchKeysAsync(timeout.Token);
            _error = "";
            logger.Recovered(nameof(ApiLogMessages.IssuerUnreachable), address.Url);
        }
        catch (Exception exception)
        {
            // The library throws undocumented exceptions for unusual keys.
            if (exception.Message != _error || time.GetElapsedTime(_loggedAt) >= LogInterval)
            {
                _loggedAt = time.GetTimestamp();
                logger.IssuerUnreachable(address.Url, exception.Message);
            }

            _error = exception.Message;
        }
        finally
        {
            Fetches.Record(isSuccess: _error.Length == 0);
            _endedAt = time.GetTimestamp();
        }
    }
}
