using System.Text;
using Google.Protobuf;
using Keelson.Etcd;

namespace Keelson.StoreServer.Tests.Gateway;

internal sealed class JsonGatewayTests
{
    [Test]
    public async Task Call_WhoseClientLeaves_IsCountedAsHandled()
    {
        await using TestNode node = await TestNode.StartAsync();
        var name = ByteString.CopyFromUtf8("lock");
        await node.CallAsync("/v3lockpb.Lock/Lock", new LockRequest { Name = name }, LockResponse.Parser);
        using var content = new StringContent($$"""{"name":"{{name.ToBase64()}}"}""", Encoding.UTF8);
        using var leaving = new CancellationTokenSource();
        Task<HttpResponseMessage> waiting =
            node.Http.PostAsync(new Uri(node.Uri, "/v3/lock/lock"), content, leaving.Token);
        Assert.That(() => node.Node.Engine.State.Keys.LiveCount, Is.EqualTo(2).After(20_000, 10), "both wait");
        await leaving.CancelAsync();
        Assert.That(async () => await waiting, Throws.InstanceOf<OperationCanceledException>());
        Assert.That(
            async () => await CountAsync(node, "Canceled"), Is.EqualTo(1).After(20_000, 50), "handled, and canceled");
    }

    private static async Task<double> CountAsync(TestNode node, string code)
    {
        string scraped = await node.Http.GetStringAsync(new Uri(node.Uri, "/metrics"));
        return ScrapeText.Parse(scraped).Samples[
            $"grpc_server_handled_total{{grpc_code=\"{code}\",grpc_method=\"Lock\","
            + "grpc_service=\"v3lockpb.Lock\",grpc_type=\"unary\"}"];
    }
}
