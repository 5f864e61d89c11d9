using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Deployers;

/// <summary>
/// Goal: the tools with which people deploy can create, change and destroy objects, and a repeated run changes nothing.
/// </summary>
public sealed class DeployerTests
{
    [Test]
    public void OpenTofu_CreatesChangesAndDestroys()
    {
        using var tofu = new DeployerRun("tofu", "opentofu");
        string[] low = ["-auto-approve", "-no-color", "-var=tide=low", "-var=replicas=2"];
        string[] high = ["-auto-approve", "-no-color", "-var=tide=high", "-var=replicas=3"];
        // With this flag, OpenTofu asks no registry for the provider.
        tofu.Run("init", $"-plugin-dir={PeerPrograms.OpenTofuProviders}");

        Assert.That(tofu.Run(["apply", .. low]), Does.Contain("6 added, 0 changed, 0 destroyed"));
        tofu.AssertDeployed("low", 2);

        string[] uids = tofu.ReadUids();
        Assert.That(tofu.Run(["apply", .. high]), Does.Contain("0 added, 4 changed, 0 destroyed"));
        tofu.AssertDeployed("high", 3);
        Assert.That(tofu.ReadUids(), Is.EqualTo(uids));

        string[] versions = tofu.ReadVersions();
        Assert.That(tofu.Run(["apply", .. high]), Does.Contain("No changes."));
        Assert.That(tofu.ReadVersions(), Is.EqualTo(versions));

        Assert.That(tofu.Run(["destroy", .. high]), Does.Contain("6 destroyed"));
        tofu.AssertDestroyed();
        Assert.That(tofu.Kubectl("get", "namespace", "harbour", "--ignore-not-found"), Is.Empty);
    }

    /// <summary>
    /// "helmfile apply" needs the plugin helm-diff, which neither Debian nor conda-forge has. "helmfile sync" always
    /// upgrades the release, so the server itself has to see that the repeated run changes no object.
    /// </summary>
    [Test]
    public void Helmfile_CreatesChangesAndDestroys()
    {
        using var helmfile = new DeployerRun("helmfile", "helmfile");
        string[] low = ["--state-values-set", "tide=low,replicas=2"];
        string[] high = ["--state-values-set", "tide=high,replicas=3"];
        string[] releases = ["get", "secrets", "-l=owner=helm", "-o=jsonpath={.items[*].metadata.labels.status}"];

        helmfile.Run(["sync", .. low]);
        helmfile.AssertDeployed("low", 2);

        string[] uids = helmfile.ReadUids();
        helmfile.Run(["sync", .. high]);
        helmfile.AssertDeployed("high", 3);
        Assert.That(helmfile.ReadUids(), Is.EqualTo(uids));

        string[] versions = helmfile.ReadVersions();
        helmfile.Run(["sync", .. high]);
        Assert.That(helmfile.ReadVersions(), Is.EqualTo(versions));
        Assert.That(helmfile.Kubectl(releases).Trim(), Is.EqualTo("superseded superseded deployed"));

        helmfile.Run(["destroy", .. high]);
        helmfile.AssertDestroyed();
        Assert.That(helmfile.Kubectl(releases), Is.Empty);
    }

    [Test]
    public void Ansible_CreatesChangesAndDestroys()
    {
        using var ansible = new DeployerRun("ansible-playbook", "ansible");
        string[] low = ["deploy.yaml", "--extra-vars", "tide=low replicas=2"];
        string[] high = ["deploy.yaml", "--extra-vars", "tide=high replicas=3"];

        Assert.That(ansible.Run(low), Does.Match("ok=6 +changed=6 "));
        ansible.AssertDeployed("low", 2);

        string[] uids = ansible.ReadUids();
        Assert.That(ansible.Run(high), Does.Match("ok=6 +changed=4 "));
        ansible.AssertDeployed("high", 3);
        Assert.That(ansible.ReadUids(), Is.EqualTo(uids));

        string[] versions = ansible.ReadVersions();
        Assert.That(ansible.Run(high), Does.Match("ok=6 +changed=0 "));
        Assert.That(ansible.ReadVersions(), Is.EqualTo(versions));

        Assert.That(ansible.Run("destroy.yaml"), Does.Match("ok=1 +changed=1 "));
        ansible.AssertDestroyed();
        Assert.That(ansible.Kubectl("get", "namespace", "harbour", "--ignore-not-found"), Is.Empty);
    }
}
