using System.Text;
using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.ApiServer.Tests.Admission;

/// <summary>Goal: plugins run in order, and their conditions and writes become part of the transaction.</summary>
public sealed class AdmissionChainTests
{
    private static readonly ServedKind Kind = new(ConfigMap.Definition, ObjectStrategy.Default);

    private TestApiServer _server = null!;
    private ObjectStorage _storage = null!;

    [OneTimeSetUp]
    public async Task StartServer()
    {
        _server = await TestApiServer.StartAsync();
        _storage = new ObjectStorage(_server.Store, TimeProvider.System);
    }

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [Test]
    public async Task Plugins_Mutate_BeforeAnyOfThemValidates()
    {
        List<string> seen = [];
        ObjectWriter writer = CreateWriter(new Recorder("first", seen), new Recorder("second", seen));
        ApiResult<WriteResult> created = await writer.CreateAsync(NewMap("order"), Request("order"));
        Assert.That(created.IsOK, Is.True, () => created.Error!.Message);
        Assert.That(
            seen, Is.EqualTo(new[] { "first mutates", "second mutates", "first validates", "second validates" }));
        Assert.That(((ConfigMap)created.Value!.Value).Data, Has.Count.EqualTo(2), "what they added is stored");
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task Write_ThatAPluginRefuses_ChangesNothing(bool isWhileMutating)
    {
        string name = $"refused-{isWhileMutating}".ToLowerInvariant();
        await CreateWriter().CreateAsync(NewMap(name), Request(name));
        ObjectWriter writer = CreateWriter(new Refusal(isWhileMutating));
        ApiResult<WriteResult> updated = await writer.UpdateAsync(static before => With(before, "data"), Request(name));
        ApiResult<WriteResult> deleted = await writer.DeleteAsync(new(), Request(name));
        ApiResult<WriteResult> created = await writer.CreateAsync(NewMap($"{name}-2"), Request(""));
        Assert.That(
            new[] { updated, deleted, created }.Select(static result => result.Error?.Message),
            Is.All.EqualTo(Refusal.Error.Message));
        Assert.That(await ReadAsync(name), Does.Not.Contain("\"data\""));
        Assert.That(await ReadAsync($"{name}-2"), Is.Null);
    }

    [Test]
    public async Task Write_WhoseGuardHasChanged_AsksThePluginsAgain()
    {
        await CreateWriter().CreateAsync(NewMap("guard"), Request("guard"));
        var plugin = new Forgetful(_storage, KeyOf("guard"));
        ObjectWriter writer = CreateWriter(plugin);
        Assert.That((await writer.CreateAsync(NewMap("guarded"), Request("guarded"))).IsOK, Is.True);
        Assert.That((await writer.UpdateAsync(static before => With(before, "a"), Request("guarded"))).IsOK, Is.True);
        Assert.That((await writer.DeleteAsync(new(), Request("guarded"))).IsOK, Is.True);
        Assert.That(plugin.Retries, Is.EqualTo(3));
    }

    [TestCase(9, true)]
    [TestCase(11, false)]
    public async Task Lookup_ThatGrowsAfterTenMinutes_ForgetsDeletedObjects(int minutes, bool isKept)
    {
        var time = new FakeTimeProvider();
        var plugin = new LookingUp(new ObjectLookup<ConfigMap>(new ObjectStorage(_server.Store, time)));
        ObjectWriter writer = CreateWriter(plugin);
        string name = $"looked-up-{minutes}";
        await CreateWriter().CreateAsync(NewMap(name), Request(name));
        await writer.DeleteAsync(new(), Request(name));
        time.Advance(TimeSpan.FromMinutes(minutes));
        await writer.CreateAsync(NewMap($"{name}-2"), Request($"{name}-2"));
        plugin.Found.Clear();

        await writer.CreateAsync(NewMap(name), Request(name));

        Assert.That(plugin.Found[0], Is.EqualTo(isKept));
    }

    [Test]
    public async Task Creation_IsRetried_FromWhatTheClientSent()
    {
        await CreateWriter().CreateAsync(NewMap("counter"), Request("counter"));
        var kind = new ServedKind(ConfigMap.Definition, new Appending());
        ObjectWriter writer = CreateWriter(new Forgetful(_storage, KeyOf("counter")));
        ApiResult<WriteResult> created = await writer.CreateAsync(NewMap("once"), Request("once") with { Kind = kind });
        Assert.That(created.IsOK, Is.True, () => created.Error!.Message);
        Assert.That(created.Value!.Value.Metadata.Finalizers, Has.Count.EqualTo(1));

        writer = CreateWriter(new Forgetful(_storage, KeyOf("counter")) { LabelOnRetry = "not a label" });
        created = await writer.CreateAsync(NewMap("twice"), Request("twice"));
        Assert.That(created.Error?.Code, Is.EqualTo(422), "the second attempt is checked like the first");
    }

    [Test]
    public async Task FurtherWrite_HappensInTheSameTransaction_OrNotAtAll()
    {
        byte[] key = ObjectKeys.Of(Secret.Definition, "default", "count");
        ObjectWriter writer = CreateWriter(new Companion(key));
        ApiResult<WriteResult> created = await writer.CreateAsync(NewMap("counted"), Request("counted"));
        StoredValue companion = (await _storage.ReadAsync(key, CancellationToken.None)).Value!.Stored!;
        Assert.That(companion.ModRevision, Is.EqualTo(created.Value!.Stored.Revision));

        ApiResult<WriteResult> taken = await writer.CreateAsync(NewMap("counted"), Request("counted"));
        Assert.That(taken.Error!.Reason, Is.EqualTo("AlreadyExists"));
        companion = (await _storage.ReadAsync(key, CancellationToken.None)).Value!.Stored!;
        Assert.That(companion.ModRevision, Is.EqualTo(created.Value.Stored.Revision));
    }

    [Test]
    public async Task NewObject_IsMutatedBeforeItsNameAndUid_AndValidatedWithThem()
    {
        var plugin = new Replacing();
        var kind = new ServedKind(Secret.Definition, ObjectStrategy.Default);
        var sent = new Secret { Metadata = { GenerateName = "made-", Uid = "mine" } };
        ApiResult<WriteResult> created = await CreateWriter(plugin).CreateAsync(sent, Request("") with { Kind = kind });
        var stored = (Secret)created.Value!.Value;
        Assert.That(plugin.Seen, Is.EqualTo(new[] { "/", $"{stored.Metadata.Name}/{stored.Metadata.Uid}" }));
        Assert.That(stored.Metadata.Name, Does.StartWith("made-"));
        Assert.That(stored.Metadata.DeletionTimestamp, Is.Null, "the server's metadata is not the plugin's to set");
        Assert.That(stored.Type, Is.EqualTo("Opaque"), "the replacement has its defaults");
    }

    [Test]
    public async Task Plugins_HearOfEveryAttemptThatIsNotStored()
    {
        var plugin = new Reserving();
        await CreateWriter(plugin).CreateAsync(NewMap("reserved"), Request("reserved"));
        Assert.That(plugin.Held, Is.EqualTo(1));
        await CreateWriter(plugin).CreateAsync(NewMap("reserved"), Request("reserved"));
        await CreateWriter(plugin).CreateAsync(NewMap("tried"), Request("tried") with { IsDryRun = true });
        await CreateWriter(plugin, new Refusal(false)).CreateAsync(NewMap("denied"), Request("denied"));
        Assert.That(plugin.Held, Is.EqualTo(1));
        await CreateWriter(plugin, new Forgetful(_storage, KeyOf("reserved")))
            .CreateAsync(NewMap("repeated"), Request("repeated"));
        Assert.That(plugin.Held, Is.EqualTo(2));
    }

    private static ConfigMap With(KubernetesObject before, string key)
    {
        var next = (ConfigMap)before.Clone();
        (next.Data ??= [])[key] = "";
        return next;
    }

    private static ConfigMap NewMap(string name) => new() { Metadata = { Name = name, Namespace = "default" } };

    private static byte[] KeyOf(string name) => ObjectKeys.Of(ConfigMap.Definition, "default", name);

    private static WriteRequest Request(string name) =>
        new(Kind, "default", name) { User = UserInfo.Server, Cancellation = CancellationToken.None };

    private ObjectWriter CreateWriter(params IAdmissionPlugin[] plugins) =>
        new(_storage, new ObjectLifecycle(TimeProvider.System, new RandomNames(null)), new AdmissionChain(plugins));

    private async Task<string?> ReadAsync(string name) =>
        (await _storage.ReadAsync(KeyOf(name), CancellationToken.None)).Value!.Stored is { } stored
            ? Encoding.UTF8.GetString(stored.Value.Span)
            : null;

    private sealed class Recorder(string name, List<string> seen) : IAdmissionPlugin
    {
        public ValueTask<StatusError?> MutateAsync(AdmissionRequest request)
        {
            seen.Add($"{name} mutates");
            (((ConfigMap)request.Value).Data ??= [])[name] = "was here";
            return default;
        }

        public ValueTask<StatusError?> ValidateAsync(AdmissionRequest request)
        {
            seen.Add($"{name} validates");
            return default;
        }
    }

    private sealed class Refusal(bool isWhileMutating) : IAdmissionPlugin
    {
        public static readonly StatusError Error = StatusErrors.BadRequest("not today");

        public ValueTask<StatusError?> MutateAsync(AdmissionRequest request) =>
            new(isWhileMutating ? Error : null);

        public ValueTask<StatusError?> ValidateAsync(AdmissionRequest request) => new(Error);
    }

    /// <summary>Requires an outdated revision at first, and reads the current one on a retry.</summary>
    private sealed class Forgetful(ObjectStorage storage, byte[] key) : IAdmissionPlugin
    {
        public int Retries { get; private set; }

        public string? LabelOnRetry { get; init; }

        public async ValueTask<StatusError?> MutateAsync(AdmissionRequest request)
        {
            Revision last = new(1);
            if (request.IsRetry)
            {
                Retries++;
                request.Value.Metadata.Labels = LabelOnRetry is null ? null : new() { ["value"] = LabelOnRetry };
                last = (await storage.ReadAsync(key, CancellationToken.None)).Value!.Stored!.ModRevision;
            }

            request.Require(key, last);
            return null;
        }
    }

    private sealed class LookingUp(ObjectLookup<ConfigMap> lookup) : IAdmissionPlugin
    {
        public List<bool> Found { get; } = [];

        public async ValueTask<StatusError?> MutateAsync(AdmissionRequest request)
        {
            var found = await lookup.FindAsync(request, request.Value.Metadata.Namespace, request.Value.Metadata.Name);
            Found.Add(found.Value!.Value is not null);
            return null;
        }
    }

    private sealed class Replacing : IAdmissionPlugin
    {
        public List<string> Seen { get; } = [];

        public ValueTask<StatusError?> MutateAsync(AdmissionRequest request)
        {
            Seen.Add($"{request.Value.Metadata.Name}/{request.Value.Metadata.Uid}");
            request.Value = new Secret { Metadata = request.Value.Metadata.Clone() };
            request.Value.Metadata.DeletionTimestamp = DateTimeOffset.UnixEpoch;
            return default;
        }

        public ValueTask<StatusError?> ValidateAsync(AdmissionRequest request)
        {
            Seen.Add($"{request.Value.Metadata.Name}/{request.Value.Metadata.Uid}");
            return default;
        }
    }

    private sealed class Reserving : IAdmissionPlugin
    {
        public int Held { get; private set; }

        public ValueTask<StatusError?> MutateAsync(AdmissionRequest request)
        {
            Held++;
            return default;
        }

        public void Abandon(AdmissionRequest request) => Held--;
    }

    private sealed class Appending : ObjectStrategy
    {
        public override void PrepareCreate(KubernetesObject value, WriteRequest request) =>
            (value.Metadata.Finalizers ??= []).Add("example.com/once");
    }

    private sealed class Companion(byte[] key) : IAdmissionPlugin
    {
        public ValueTask<StatusError?> ValidateAsync(AdmissionRequest request)
        {
            request.Add(new ObjectWrite(key, default, "{}"u8.ToArray()));
            return default;
        }
    }
}
