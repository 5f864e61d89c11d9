using Keelson.NodeAgent.Cri;

namespace Keelson.NodeAgent.Tests.Images;

/// <summary>Goal: the node knows where containerd 2 reads mirrors, or that it reads none.</summary>
public sealed class PullSettingsTests
{
    [TestCase("2.1.9", "/a", "false", "/a", null)]
    [TestCase("2.1.9", "", "false", null, "is empty")]
    [TestCase("2.1.9", "/a:/b", "false", "/a", "is a list")]
    [TestCase("2.1.9", "/a:/b", "true", "/a", null)]
    [TestCase("2.3.4", "", "false", "/etc/containerd/certs.d", "is empty")]
    [TestCase("2.3.4", "", "true", "/etc/containerd/certs.d", null)]
    public void Folder_IsThatOfTheImageService(
        string version, string path, string pullsLocally, string? folder, string? obstacle)
    {
        string dump = $"""
            [plugins]
              [plugins.'io.containerd.cri.v1.images']
                use_local_image_pull = {pullsLocally}
                [plugins.'io.containerd.cri.v1.images'.registry]
                  config_path = '{path}'
              [plugins.'io.containerd.transfer.v1.local']
                config_path = '/other'
            """;

        var settings = PullSettings.OfVersion2(dump, version);

        Assert.That(settings.HostsFolder, Is.EqualTo(folder));
        Assert.That(settings.Obstacle, obstacle is null ? Is.Null : Does.Contain(obstacle));
    }

    [TestCase("containerd --log-level debug", "/etc/containerd/config.toml")]
    [TestCase("containerd -c own.toml", "own.toml")]
    [TestCase("containerd --root /r --config=/a=b.toml", "/a=b.toml")]
    public void ConfigFile_IsFound(string line, string file) =>
        Assert.That(ContainerdProcess.ConfigFileIn(line.Split(' ')), Is.EqualTo(file));
}
