using Keelson.ApiServer.Admission.Configuration;
using Keelson.ApiServer.Requests;
using Keelson.Client;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission.Optional;

/// <summary>Limits how fast events are written (kubernetes, plugin/pkg/admission/eventratelimit).</summary>
internal sealed class EventRateLimit(EventRateConfiguration settings, TimeProvider time) : IAdmissionPlugin
{
    private readonly Limiter[] _limiters = settings.Limits is [_, ..] limits && limits.TrueForAll(IsValid)
        ? [.. limits.Select(limit => new Limiter(limit, time))]
        : throw new FormatException(
            "EventRateLimit needs limits in --admission-control-config-file, each with a positive qps and burst, and "
            + "the type Server, Namespace, User or SourceAndObject");

    public ValueTask<StatusError?> ValidateAsync(AdmissionRequest request)
    {
        // A repeated attempt has been counted. Upstream does not limit the group events.k8s.io either.
        if (request is not { IsDelete: false, IsRetry: false, Value: Event value }
            || request.Write is not { IsDryRun: false, Path: not null, PathKind.Group: "" })
        {
            return default;
        }

        string[] reached = [.. _limiters.Select(limiter => limiter.Take(value, request.Write.User)).OfType<string>()];
        if (reached is [])
        {
            return default;
        }

        request.MarkFinal();
        string why = reached is [var only] ? only : $"[{string.Join(", ", reached)}]";
        return new(new StatusError(429, "TooManyRequests", $"Too many requests: {why}"));
    }

    private static bool IsValid(EventRateConfiguration.LimitEntry limit) => limit is
    { Type: "Server" or "Namespace" or "User" or "SourceAndObject", Qps: > 0, Burst: > 0, CacheSize: >= 0 };

    private sealed class Limiter(EventRateConfiguration.LimitEntry limit, TimeProvider time)
    {
        private const int DefaultCacheSize = 4096;

        private readonly Lock _lock = new();

        /// <summary>By the hash of their key, which clients can make long; the least recently used first.</summary>
        private readonly OrderedDictionary<int, TokenBucket> _buckets = [];

        /// <summary>Null if the event is within the limit.</summary>
        public string? Take(Event value, UserInfo user)
        {
            string key = KeyOf(value, user);
            int hash = key.GetHashCode(StringComparison.Ordinal);
            lock (_lock)
            {
                _buckets.Remove(hash, out TokenBucket? bucket);
                _buckets.Add(hash, bucket ??= new TokenBucket(time, limit.Qps, limit.Burst));
                if (_buckets.Count > (limit.CacheSize > 0 ? limit.CacheSize : DefaultCacheSize))
                {
                    _buckets.RemoveAt(0);
                }

                return bucket.TryTake() ? null : $"limit reached on type {limit.Type} for key {key}";
            }
        }

        private string KeyOf(Event value, UserInfo user) => (limit.Type, value.InvolvedObject) switch
        {
            ("Server", _) => "",
            ("Namespace", _) => value.Metadata.Namespace,
            ("User", _) => user.Name,
            (_, var about) => value.Source.Component + value.Source.Host
                + about.Kind + about.Namespace + about.Name + about.Uid + about.ApiVersion,
        };
    }
}
