using System.Text;
using Keelson.NodeAgent.Images;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Tests.Containers;

/// <summary>Images of a registry that asks who is there.</summary>
public sealed partial class ContainerNodeTests
{
    [Test]
    public async Task Archive_IsFoundByItsDigest_AndImportedAgain_WhenOnlyItsContentChanges()
    {
        string folder = Directory.CreateDirectory($"{_containerd.Folder}/images").FullName;
        var archives = new ImageArchives(_runtime, _containerd.Socket, $"{folder}.record", TimeProvider.System)
        {
            Failed = static (_, reason) => Assert.Fail(reason),
        };
        HashSet<string> ids = [];
        foreach (string command in (string[])["/bin/sh", "/bin/ls"])
        {
            TestImage.Write($"{folder}/box.tar", "docker.io/library/box:1", command);
            File.SetLastWriteTimeUtc($"{folder}/box.tar", DateTime.UnixEpoch);
            string pinned = $"box:1@{TestImage.ReadDigest($"{folder}/box.tar")}";

            await archives.ImportAsync(folder, default);

            await Assert.ThatAsync(() => _runtime.ImageStatusAsync(pinned, default), Is.Not.Null.After(30_000, 20));
            RuntimeImage? image = await _runtime.ImageStatusAsync(pinned, default);
            Assert.That(ids.Add(image!.Id));
        }

        // The cleanup keeps the images that these names stand for.
        File.Delete($"{folder}/box.tar");
        RuntimeImage?[] kept = await Task.WhenAll(
            (await archives.ImportAsync(folder, default)).Select(name => _runtime.ImageStatusAsync(name, default)));
        Assert.That(kept.Select(static image => image?.Id), Is.EquivalentTo(ids));
    }

    [Test]
    public async Task PrivateImage_IsPulled_WithThePodsSecret()
    {
        await using TestRegistry registry = await TestRegistry.StartAsync(_containerd.Folder);
        string spec = $"'containers':[{{'name':'main','image':'{registry.Image}','command':['sh','-c','exit 0']}}],"
            + "'restartPolicy':'Never'";
        await _cluster.RunAsync(Node, "stranger", spec);
        // The words of containerd 1.6 and 1.7.
        Assert.That(await _cluster.WaitingAsync("stranger", "ErrImagePull"), Does.Contain("401 Unauthorized")
            .Or.Contain("no basic auth credentials"));
        Assert.That(await _cluster.WaitingAsync("stranger", "ImagePullBackOff"), Does.StartWith(
            $"Back-off pulling image \"{registry.Image}\": ErrImagePull: "));
        await _cluster.RunAsync(Node, "careless", $"{spec},'imagePullSecrets':[{{'name':'lost'}}]");
        await _cluster.EventAsync("careless", "FailedToRetrieveImagePullSecret", "Unable to retrieve some image pull "
            + "secrets (lost); attempting to pull the image may not succeed.");
        string login = $$$"""
            {"auths":{"127.0.0.1:{{{registry.Port}}}":{"username":"{{{TestRegistry.User}}}",
            "password":"{{{TestRegistry.Password}}}"} }}
            """;
        await _cluster.Client.CreateAsync(Named(
            new Secret
            {
                Type = "kubernetes.io/dockerconfigjson",
                Data = new Dictionary<string, byte[]> { [".dockerconfigjson"] = Encoding.UTF8.GetBytes(login) },
            },
            "pass"));
        await _cluster.RunAsync(Node, "guest", $"{spec},'imagePullSecrets':[{{'name':'pass'}}]");
        await _cluster.UntilAsync("guest", static pod => pod?.Status.Phase == "Succeeded");
        Assert.That((await _cluster.EventAsync("guest", "Pulled")).Message, Does.Match(
            "^Successfully pulled image \"127.0.0.1:[0-9]*/fleet/pulled:1\" in [0-9.]*m?s \\([0-9.]*m?s including "
            + "waiting\\)\\. Image size: [1-9][0-9]* bytes\\.$"));
    }
}
