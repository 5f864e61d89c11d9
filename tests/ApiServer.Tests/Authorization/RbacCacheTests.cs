using System.Diagnostics.Metrics;
using System.Text;
using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Admission.Permissions;
using Keelson.ApiServer.Authorization;
using Keelson.ApiServer.Authorization.Bootstrap;
using Keelson.ApiServer.Authorization.Rbac;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.ApiServer.Tests.Authorization;

/// <summary>
/// Goal: written roles take effect: at once for the client that wrote them here, soon for those written elsewhere.
/// </summary>
public sealed class RbacCacheTests
{
    private const string Maps = "/api/v1/namespaces/a/configmaps";
    private const string Rbac = "/apis/rbac.authorization.k8s.io/v1";

    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(30);

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [Test]
    public async Task Binding_ThatWasAnswered_IsInForce()
    {
        using HttpClient bob = _server.CreateUser("bob");
        for (int round = 0; round < 20; round++)
        {
            await _server.GrantAsync($"role a/round-{round}\n list core: configmaps\n to user:bob");
            Assert.That((await bob.SendAsync(HttpMethod.Get, Maps)).Code, Is.EqualTo(200), $"round {round}");
            await _server.SendAsync(HttpMethod.Delete, $"{Rbac}/namespaces/a/rolebindings/round-{round}");
            Assert.That((await bob.SendAsync(HttpMethod.Get, Maps)).Code, Is.EqualTo(403), $"round {round}");
        }
    }

    // Writes of another server are only visible in the store. The first of these roles cannot be decoded.
    [Test]
    public async Task Binding_OfAnotherServer_ComesIntoForce()
    {
        using HttpClient eve = _server.CreateUser("eve");
        await PutAsync("/registry/clusterroles/broken", "{\"kind\":5}"u8.ToArray());
        foreach (KubernetesObject value in BootstrapText.Parse(
            ["clusterrole far", "list core: configmaps", "to user:eve"]))
        {
            await PutAsync($"/registry/{value.Kind.Plural}/far", StorageCodec.Encode(value));
        }

        using var limit = new CancellationTokenSource(Soon);
        while ((await eve.SendAsync(HttpMethod.Get, Maps)).Code != 200)
        {
            limit.Token.ThrowIfCancellationRequested();
        }
    }

    // The role "view" aggregates others. A controller writes their rules into it, but decisions do not wait for that.
    [Test]
    public async Task CollectingRole_HasNewRules_AtOnce()
    {
        using HttpClient joe = _server.CreateUser("joe");
        await _server.SendAsync(HttpMethod.Post, $"{Rbac}/clusterrolebindings", """
            {
              "metadata":{"name":"joe"},"subjects":[{"kind":"User","name":"joe"}],
              "roleRef":{"apiGroup":"rbac.authorization.k8s.io","kind":"ClusterRole","name":"view"}
            }
            """);
        await _server.GrantAsync("clusterrole crates-view\n joins view\n get urls: /crates");
        Assert.That((await joe.SendAsync(HttpMethod.Get, "/crates")).Code, Is.EqualTo(404));
    }

    // An update can create a missing object only if the user may create it.
    [Test]
    public async Task Guard_OfACreationByUpdate_WantsTheRightToCreate()
    {
        var view = new RbacCache(
            new ObjectStorage(_server.Store, TimeProvider.System), KindTable.Create(TimeProvider.System),
            TimeProvider.System, NullLogger.Instance);
        Assert.That(await view.BeginAsync(default, CancellationToken.None), Is.True);
        using var meter = new Meter(nameof(RbacCacheTests));
        var plugin = new CreateOnUpdate(new Authorizer(view, nodes: null!, chain: null, meter));
        var request = new WriteRequest(new ServedKind(ConfigMap.Definition, ObjectStrategy.Default), "a", "m")
        {
            User = new UserInfo("ann", []),
            Cancellation = CancellationToken.None,
        };
        Assert.That((await CheckAsync(request, null))?.Message, Is.EqualTo(
            "configmaps \"m\" is forbidden: User \"ann\" cannot create resource \"configmaps\" in API group \"\" "
            + "in the namespace \"a\""));
        Assert.That(await CheckAsync(request with { User = UserInfo.Server }, null), Is.Null);
        Assert.That(await CheckAsync(request, new ConfigMap()), Is.Null);

        ValueTask<StatusError?> CheckAsync(WriteRequest write, ConfigMap? before) =>
            plugin.ValidateAsync(new AdmissionRequest(write, new ConfigMap(), before));
    }

    private async Task PutAsync(string key, ReadOnlyMemory<byte> value) => Assert.That(
        (await _server.Store.PutAsync(
            new PutCommand(Encoding.UTF8.GetBytes(key), value), CancellationToken.None)).IsOK);
}
