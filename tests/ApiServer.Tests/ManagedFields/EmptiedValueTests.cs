using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Tests.Extensions;
using static Keelson.ApiServer.Tests.Extensions.TestDefinitions;

namespace Keelson.ApiServer.Tests.ManagedFields;

/// <summary>Goal: an empty object often means "on", so it stays while a manager applies it.</summary>
public sealed class EmptiedValueTests
{
    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await TestApiServer.StartAsync();
        await _server.InstallAsync(Define("empty", $$"""
            {"o":{"type":"object","properties":{"x":{"type":"integer"} } },"free":{{Open}},
             "l":{"type":"array","x-kubernetes-list-type":"set","items":{"type":"integer"} } }
            """));
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("{'o':{'x':1}}", "{'o':{}}")]
    [TestCase("{'o':{'x':1}}", "{}")]
    [TestCase("{'l':[1]}", "{'l':[]}")]
    [TestCase("{'l':[1],'o':{'x':1}}", "{'l':[1]}")]
    [TestCase("{'free':{'a':{'b':1}}}", "{'free':{'a':{}}}")]
    public async Task OnlyManager_GetsWhatItApplies(string first, string second)
    {
        string name = $"{Guid.NewGuid():N}";
        await ApplyAsync(name, "a", first);
        Assert.That(await ApplyAsync(name, "a", second), Is.EqualTo(second));
    }

    [Test]
    public async Task EmptyObject_OfAnotherManager_Stays()
    {
        await ApplyAsync("shared", "a", "{'o':{}}");
        await ApplyAsync("shared", "b", "{'o':{'x':1}}");
        Assert.That(await ApplyAsync("shared", "b", "{'l':[1]}"), Is.EqualTo("{'l':[1],'o':{}}"));
    }

    private async Task<string?> ApplyAsync(string name, string manager, string spec)
    {
        using var body = new StringContent(
            Widget("empty", name, spec.Replace('\'', '"')), Encoding.UTF8, "application/apply-patch+yaml");
        using HttpResponseMessage response =
            await _server.Admin.PatchAsync($"{Widgets("empty")}/{name}?fieldManager={manager}", body);
        JsonNode applied = await TestApiServer.ReadAsync(response);
        return (applied["spec"] ?? applied).ToJsonString().Replace('"', '\'');
    }
}
