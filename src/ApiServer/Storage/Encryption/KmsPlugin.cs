using System.Diagnostics;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Keelson.ApiServer.Storage.Encryption.Messages;
using Keelson.Base.Net;
using Calls = Keelson.ApiServer.Storage.Encryption.Messages.KeyManagementService.KeyManagementServiceClient;

namespace Keelson.ApiServer.Storage.Encryption;

/// <summary>
/// The client of a KMS plugin. Each call has its own connection: calls are rare, and a restarted plugin is reached at
/// once. Each returns a response or an error within the timeout.
/// </summary>
internal sealed class KmsPlugin(KmsSettings settings, EncryptionMetrics metrics)
{
    /// <summary>Keeps the deadline within the range of a date.</summary>
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromDays(1);

    public Task<(StatusResponse? Response, string? Error)> StatusAsync() =>
        CallAsync("Status", static (client, options) => client.StatusAsync(new StatusRequest(), options));

    public Task<(EncryptResponse? Response, string? Error)> EncryptAsync(byte[] secret)
    {
        var request = new EncryptRequest { Plaintext = ByteString.CopyFrom(secret), Uid = $"{Guid.NewGuid()}" };
        return CallAsync("Encrypt", (client, options) => client.EncryptAsync(request, options));
    }

    public Task<(DecryptResponse? Response, string? Error)> DecryptAsync(SealedValue head)
    {
        var request = new DecryptRequest
        {
            Ciphertext = head.SealedSecret,
            Uid = $"{Guid.NewGuid()}",
            KeyId = head.KeyId,
            Annotations = { head.Annotations },
        };
        return CallAsync("Decrypt", (client, options) => client.DecryptAsync(request, options));
    }

    /// <summary>As Go names the code.</summary>
    private static string NameOf(StatusCode code) => code == StatusCode.Cancelled ? "Canceled" : $"{code}";

    private async Task<(T? Response, string? Error)> CallAsync<T>(
        string method, Func<Calls, CallOptions, AsyncUnaryCall<T>> call)
        where T : class
    {
        using var channel = GrpcChannel.ForAddress("http://localhost", new GrpcChannelOptions
        {
            HttpHandler = new SocketsHttpHandler().DialWith(ConnectAsync),
            DisposeHttpClient = true,
        });
        // gRPC compares the deadline with the machine's clock.
        DateTime deadline = TimeProvider.System.GetUtcNow().UtcDateTime
            .AddTicks(Math.Min(settings.ReadTimeout().Ticks, TimeoutMax.Ticks));
        long began = Stopwatch.GetTimestamp();
        StatusCode code = StatusCode.OK;
        try
        {
            return (await call(new Calls(channel), new CallOptions(deadline: deadline)), null);
        }
        catch (RpcException exception)
        {
            code = exception.StatusCode;
            string detail = code == StatusCode.DeadlineExceeded ? "context deadline exceeded"
                : exception.Status.DebugException?.GetBaseException().Message ?? exception.Status.Detail;
            return (null, $"rpc error: code = {NameOf(code)} desc = {detail}");
        }
        finally
        {
            metrics.Call(settings.Name!, $"/v2.KeyManagementService/{method}", NameOf(code), began);
        }
    }

    private ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellation) =>
        UnixDialer.ConnectAsync(settings.ReadSocket()!, cancellation);
}
