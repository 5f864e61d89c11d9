using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using Keelson.ApiServer.Storage.Encryption.Messages;
using Keelson.Rpc;
using Keelson.Rpc.Server;

namespace Keelson.ApiServer.Tests.Encryption;

/// <summary>
/// A KMS v2 plugin that seals by XOR with the hash of the key's id, and opens only with the annotation that it added.
/// </summary>
internal sealed class TestKmsPlugin(string socket) : IAsyncDisposable
{
    private const string Service = "v2.KeyManagementService";

    private RpcServer? _server;
    private int _decryptions;

    public string KeyId { get; set; } = "first";

    public string Health { get; set; } = "ok";

    public string Annotation { get; set; } = "hint.example.com";

    /// <summary>Decrypt answers when this has ended.</summary>
    public Task DecryptGate { get; set; } = Task.CompletedTask;

    public int Decryptions => _decryptions;

    public string Provider => ProviderWith("30s");

    public static async Task<TestKmsPlugin> StartAsync(string folder)
    {
        var plugin = new TestKmsPlugin(Path.Combine(folder, "kms.sock"));
        await plugin.StartAsync();
        return plugin;
    }

    public string ProviderWith(string timeout) =>
        $"{{kms: {{apiVersion: v2, name: vault, endpoint: 'unix://{socket}', timeout: {timeout}}}}}";

    public async Task StartAsync()
    {
        var router = new Router();
        router.AddUnary(Service, "Status", new MessageUnaryHandler<StatusRequest, StatusResponse>(
            StatusRequest.Parser,
            (_, _) => new(new StatusResponse { Version = "v2", Healthz = Health, KeyId = KeyId })));
        router.AddUnary(Service, "Encrypt", new MessageUnaryHandler<EncryptRequest, EncryptResponse>(
            EncryptRequest.Parser, (_, request) => new(new EncryptResponse
            {
                Ciphertext = Xor(request.Plaintext, KeyId),
                KeyId = KeyId,
                Annotations = { [Annotation] = ByteString.CopyFromUtf8(KeyId) },
            })));
        router.AddUnary(Service, "Decrypt", new MessageUnaryHandler<DecryptRequest, DecryptResponse>(
            DecryptRequest.Parser, (_, request) => DecryptAsync(request)));
        _server = new RpcServer(new RpcServerOptions { Listen = [ListenAddress.Unix(socket)] }, router);
        await _server.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null)
        {
            await _server.StopAsync(TimeSpan.Zero);
        }

        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        _server = null;
    }

    private static ByteString Xor(ByteString bytes, string keyId) => ByteString.CopyFrom(
        [.. bytes.Zip(SHA256.HashData(Encoding.UTF8.GetBytes(keyId)), static (one, other) => (byte)(one ^ other))]);

    private async ValueTask<RpcResult<DecryptResponse>> DecryptAsync(DecryptRequest request)
    {
        Interlocked.Increment(ref _decryptions);
        await DecryptGate;
        return request.Annotations.TryGetValue(Annotation, out ByteString? hint) && hint.ToStringUtf8() == request.KeyId
            ? new DecryptResponse { Plaintext = Xor(request.Ciphertext, request.KeyId) }
            : new RpcStatus(StatusCode.InvalidArgument, "no such key");
    }
}
