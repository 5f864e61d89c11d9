using System.Buffers;
using System.Net;
using Keelson.Etcd;
using Keelson.EtcdServer.Mirroring;
using Keelson.Rpc;
using Keelson.Rpc.Server;
using Keelson.Tools.Migration;

namespace Keelson.Cli.Tests;

/// <summary>Goal: a mirror that signs in again at night ends only if it has to.</summary>
internal sealed class SignInTests
{
    private static readonly TestCaseData[] Refusals =
    [
        new TestCaseData(EtcdErrors.TooManyRequests).Returns(true),
        new TestCaseData(EtcdErrors.AuthenticationFailed).Returns(false),
    ];

    [TestCaseSource(nameof(Refusals))]
    public async Task<bool> SignIn_ThatIsRefused_MayBeWorthAnotherAttempt(RpcStatus refusal)
    {
        var router = new Router();
        router.AddUnary("etcdserverpb.Auth", "Authenticate", new Refusing(refusal));
        await using var server = new RpcServer(
            new RpcServerOptions { Listen = [ListenAddress.Tcp(new IPEndPoint(IPAddress.Loopback, 0))] }, router);
        await server.StartAsync();
        var address = new ServerAddress([new Uri($"http://{server.EndPoints[0]}")], new()) { User = "root" };
        MirrorException? refused = await Assert.ThrowsAsync<MirrorException>(
            () => address.ConnectAsync(CancellationToken.None));
        return refused!.IsTransient;
    }

    private sealed class Refusing(RpcStatus refusal) : IUnaryHandler
    {
        public ValueTask<RpcStatus> HandleAsync(
            RpcCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response) => new(refusal);
    }
}
