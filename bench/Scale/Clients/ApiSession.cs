using System.Diagnostics;
using System.Text;
using Keelson.Bench.Scale.Wire;
using Keelson.Objects;
using Keelson.Objects.MetaV1;

namespace Keelson.Bench.Scale.Clients;

/// <summary>One program's HTTP/2 connection to the API server.</summary>
internal sealed class ApiSession(IExchanger connection, WireFormat format, Traffic traffic) : IDisposable
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    public WireFormat Format => format;

    public Traffic Traffic => traffic;

    /// <returns>Null if it does not exist.</returns>
    public async Task<T?> GetAsync<T>(string path, CancellationToken stop)
        where T : ApiDocument, IDescribedKind =>
        await CallAsync(HttpMethod.Get, path, null, stop) is { } body ? Format.Decode<T>(body) : null;

    /// <inheritdoc cref="CallAsync"/>
    public Task<byte[]?> WriteAsync(HttpMethod method, string path, ApiDocument value, CancellationToken stop) =>
        CallAsync(method, path, Format.Encode(value), stop);

    /// <inheritdoc cref="CallAsync"/>
    public Task<byte[]?> CreateAsync<T>(string path, string json, CancellationToken stop)
        where T : ApiDocument, IDescribedKind => WriteAsync(HttpMethod.Post, path, WireFormat.Parse<T>(json), stop);

    /// <summary>Repeats the request after transient errors, until the run ends.</summary>
    /// <returns>The response's body; null for 404 and 409.</returns>
    public async Task<byte[]?> CallAsync(HttpMethod method, string path, byte[]? body, CancellationToken stop)
    {
        string type = method == HttpMethod.Patch ? "application/strategic-merge-patch+json" : Format.MediaType;
        while (true)
        {
            long began = Stopwatch.GetTimestamp();
            Exchange call = new(method, path) { Content = body is null ? null : (type, body) };
            await SendAsync(call, stop);
            traffic.Calls.RecordSince(began);
            if (call.IsSuccess || call.Code is 404 or 409)
            {
                byte[]? content = call.IsSuccess ? call.Body.Written.ToArray() : null;
                call.Body.Release();
                return content;
            }

            RecordFailure(call, stop);
            await Task.Delay(RetryDelay * (0.5 + Random.Shared.NextDouble()), stop);
        }
    }

    /// <summary>Reads all pages of a list, in one attempt.</summary>
    /// <param name="query">A path with a query.</param>
    /// <param name="version">The least resource version; null for the newest.</param>
    /// <returns>The list's resource version, which is null after a transient error, and the last status code.</returns>
    public async Task<(long? Version, int Code)> ListAsync(
        string query, long? version, Action<ReadOnlySpan<byte>>? each, CancellationToken stop)
    {
        long began = Stopwatch.GetTimestamp();
        string position = version is null ? "" : $"&resourceVersion={version}";
        while (true)
        {
            Exchange page = new(HttpMethod.Get, query + position);
            await SendAsync(page, stop);
            if (!page.IsSuccess)
            {
                traffic.Lists.RecordSince(began);
                RecordFailure(page, stop);
                return (null, page.Code);
            }

            (long listed, string next) = Format.ReadList(page.Body.Written, each);
            page.Body.Release();
            if (next.Length == 0)
            {
                traffic.Lists.RecordSince(began);
                return (listed, page.Code);
            }

            position = $"&continue={Uri.EscapeDataString(next)}";
        }
    }

    /// <summary>Returns when the exchange has ended, however it did.</summary>
    public async Task SendAsync(Exchange exchange, CancellationToken stop)
    {
        connection.Send(exchange);
        await using CancellationTokenRegistration cancelling = stop.Register(() => connection.Cancel(exchange));
        await exchange.Done;
    }

    public void Cancel(Exchange exchange) => connection.Cancel(exchange);

    /// <inheritdoc cref="RecordError"/>
    public void RecordFailure(Exchange exchange, CancellationToken stop)
    {
        if (!stop.IsCancellationRequested)
        {
            RecordError(exchange.Path, exchange.Code, exchange.Error ?? MessageOf(exchange.Body.Written));
        }
    }

    /// <summary>
    /// 403 is transient too, because the node authorizer may learn of a pod later than its node does.
    /// </summary>
    /// <exception cref="HttpRequestException">The server finds the request invalid, which ends the run.</exception>
    public void RecordError(string path, int code, string message)
    {
        if (code is not (< 300 or 403 or 410 or 429 or >= 500))
        {
            throw new HttpRequestException($"{path}: {code} {message}");
        }

        traffic.RecordError(path, code < 300 ? message : $"{code} {message}");
    }

    public void Dispose() => connection.Dispose();

    private static string MessageOf(ReadOnlySpan<byte> body) => ObjectProtobuf.IsProtobuf(body)
        ? WireFormat.Protobuf.Decode<Status>(body).Message
        : Encoding.UTF8.GetString(body).ReplaceLineEndings(" ");
}
