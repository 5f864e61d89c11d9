using System.Text;
using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Admission.Plugins;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Base.Codec;
using Keelson.Objects;
using Keelson.Objects.AppsV1;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Tests.Registry;

/// <summary>Goal: all writes are completed and validated.</summary>
public sealed class ObjectWriterTests
{
    private static readonly ServedKind Kind = new(ReplicaSet.Definition, ObjectStrategy.Default);

    private TestApiServer _server = null!;
    private ObjectWriter _writer = null!;

    [OneTimeSetUp]
    public async Task StartServer()
    {
        _server = await TestApiServer.StartAsync();
        var storage = new ObjectStorage(_server.Store, TimeProvider.System);
        _writer = CreateWriter(storage, new NamespaceLifecycle(storage));
    }

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [Test]
    public async Task Write_WithoutReplicas_HasTheDefault()
    {
        ApiResult<WriteResult> created = await _writer.CreateAsync(NewSet("a"), Request("a"));
        Assert.That(created.IsOK, Is.True, () => created.Error!.Message);
        Assert.That(((ReplicaSet)created.Value!.Value).Spec.Replicas, Is.EqualTo(1));

        ApiResult<WriteResult> updated = await _writer.UpdateAsync(Change(5), Request("a"));
        Assert.That(((ReplicaSet)updated.Value!.Value).Spec.Replicas, Is.EqualTo(5));
        updated = await _writer.UpdateAsync(Change(null), Request("a"));
        Assert.That(((ReplicaSet)updated.Value!.Value).Spec.Replicas, Is.EqualTo(1));
    }

    [Test]
    public async Task Write_OfWhatIsNeverGood_IsRefused()
    {
        ReplicaSet wrong = NewSet("b");
        wrong.Spec.Replicas = -1;
        ApiResult<WriteResult> created = await _writer.CreateAsync(wrong, Request("b"));
        Assert.That(created.IsOK, Is.False);
        Assert.That(
            (created.Error!.Code, created.Error.Message),
            Is.EqualTo((422, "ReplicaSet.apps \"b\" is invalid: spec.replicas: Invalid value: -1: "
                + "must be greater than or equal to 0")));
    }

    [Test]
    public async Task Create_WhenTheGeneratedNameIsTaken_BeginsAnew()
    {
        await _writer.CreateAsync(NewSet("taken"), Request("taken"));
        var kind = new ServedKind(ReplicaSet.Definition, new Unlucky());
        ReplicaSet value = NewSet("");
        value.Metadata.GenerateName = "set-";
        ApiResult<WriteResult> created = await _writer.CreateAsync(value, Request("") with { Kind = kind });
        Assert.That(created.IsOK, Is.True, () => created.Error!.Message);
        ObjectMeta metadata = created.Value!.Value.Metadata;
        Assert.That((metadata.Name, metadata.Finalizers!.Count), Is.EqualTo(("free", 1)));
    }

    // Stored by an older version of this server, or by kube-apiserver before this server took over.
    [TestCase("older")]
    [TestCase("protobuf")]
    public async Task Update_OfWhatOthersStored_StartsFromTodaysDefaults(string form)
    {
        var output = new ProtoBuffer();
        ObjectProtobuf.Write(output, NewSet(form));
        byte[] stored = form == "protobuf"
            ? output.Written.ToArray()
            : Encoding.UTF8.GetBytes($$"""{"shape":"00000000",{{Write(NewSet(form))[1..]}}""");
        byte[] key = ObjectKeys.Of(ReplicaSet.Definition, "default", form);
        var storage = new ObjectStorage(_server.Store, TimeProvider.System);
        await storage.WriteAsync(new ObjectWrite(key, default, stored), CancellationToken.None);
        int? found = null;
        ApiResult<WriteResult> updated = await _writer.UpdateAsync(
            before =>
            {
                found = ((ReplicaSet)before).Spec.Replicas;
                return before.Clone();
            },
            Request(form));
        Assert.That(updated.IsOK, Is.True, () => updated.Error!.Message);
        Assert.That(found, Is.EqualTo(1));
    }

    private static ObjectWriter CreateWriter(ObjectStorage storage, params IAdmissionPlugin[] plugins) =>
        new(storage, new ObjectLifecycle(TimeProvider.System, new RandomNames(null)), new AdmissionChain(plugins));

    private static ObjectChange Change(int? replicas) => before =>
    {
        var next = (ReplicaSet)before.Clone();
        next.Spec.Replicas = replicas;
        return next;
    };

    private static ReplicaSet NewSet(string name) => new()
    {
        Metadata = { Name = name, Namespace = "default" },
        Spec =
        {
            Selector = new LabelSelector { MatchLabels = new() { ["app"] = "a" } },
            Template =
            {
                Metadata = { Labels = new() { ["app"] = "a" } },
                Spec = { Containers = [new() { Name = "a", Image = "a:1" }] },
            },
        },
    };

    private static string Write(ReplicaSet value)
    {
        var output = new PooledBuffer();
        ObjectJson.Write(new JsonWriter(output), value);
        return Encoding.UTF8.GetString(output.Written);
    }

    private static WriteRequest Request(string name) =>
        new(Kind, "default", name) { User = UserInfo.Server, Cancellation = CancellationToken.None };

    /// <summary>Its first name is taken. Adds a finalizer on every attempt.</summary>
    private sealed class Unlucky : ObjectStrategy
    {
        private int _tries;

        public override void PrepareCreate(KubernetesObject value, WriteRequest request)
        {
            value.Metadata.Name = _tries++ == 0 ? "taken" : "free";
            (value.Metadata.Finalizers ??= []).Add("example.com/once");
        }
    }
}
