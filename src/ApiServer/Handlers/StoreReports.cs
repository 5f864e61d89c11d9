using System.Text.Json;
using System.Text.Json.Serialization;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;

namespace Keelson.ApiServer.Handlers;

/// <summary>Serves the state of the store. Requests share a report, since making one asks every member.</summary>
/// <param name="describe">Null if the server cannot ask.</param>
internal sealed partial class StoreReports(Func<Task<StoreReport>>? describe, TimeProvider time)
{
    public const string Path = "keelson/store";

    private static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private Task<StoreReport>? _report;
    private long _askedAt;

    public async ValueTask<Response> DescribeAsync(CancellationToken cancellation) => describe is null
        ? StatusErrors.NoSuchPath
        : new DocumentResponse(JsonSerializer.SerializeToUtf8Bytes(
            await ShareAsync(describe).WaitAsync(cancellation), ReportJson.Default.StoreReport));

    private Task<StoreReport> ShareAsync(Func<Task<StoreReport>> ask)
    {
        lock (_lock)
        {
            if (_report is null || (_report.IsCompleted && time.GetElapsedTime(_askedAt) >= AgeMax))
            {
                (_report, _askedAt) = (ask(), time.GetTimestamp());
            }

            return _report;
        }
    }

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(StoreReport))]
    private sealed partial class ReportJson : JsonSerializerContext;
}
