using System.Security.Cryptography;
using Keelson.Architecture;
using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Manual;

/// <summary>Goal: the commands of the pages work as they are written, with the real kubectl and etcdctl.</summary>
public sealed class PageTests
{
    private const string UsualEndpoint = "127.0.0.1:2379";

    private static readonly ManualPage Security = ManualPage.Read("docs/operations/security.md");
    private static readonly ManualPage Backups = ManualPage.Read("docs/operations/backups.md");

    /// <summary>One cluster serves all of these sections, because its start takes longest.</summary>
    [Test]
    public void Cluster_OfTheReadme_IsSecuredAndBackedUp()
    {
        using var shell = new PageShell();
        ManualPage encryption = Security.Section("Encryption at rest");
        ManualPage audit = Security.Section("Audit log");
        string key = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));
        string configuration = encryption.Blocks("yaml").Single().Replace("KEY", key, StringComparison.Ordinal);
        File.WriteAllText(shell.PathOf("encryption.yaml"), configuration);
        File.WriteAllText(shell.PathOf("policy.yaml"), audit.Blocks("yaml").Single());
        string auditFlags = audit.Commands.Single()["keelson up".Length..];
        using RunningCommand up = shell.Start($"{encryption.Commands.First()}{auditFlags} --api-port 0");
        Assert.That(up.WaitForOutput("Ctrl+C stops it"), Is.True, () => up.Errors);

        ManualPage readme = ManualPage.Read("README.md").Section("Run it");
        shell.Follow(readme with { Text = readme.Text.Split("In a second terminal")[1] });
        shell.Follow(Security.Section("Add a user"));
        shell.Run(["kubectl create secret generic sample --from-literal a=b", .. encryption.Commands.Skip(1)]);
        Assert.That(
            shell.Run("etcdctl --endpoints unix://$PWD/data/store.sock get /registry/secrets/default/sample"),
            Does.Contain("k8s:enc:secretbox:v1:first:"));
        Assert.That(File.ReadAllText(shell.PathOf("audit/audit.log")), Does.Contain("\"username\":\"ann\""));

        shell.Run("ln -s data keelson");
        shell.Follow(Backups.Section("A Kubernetes cluster"));
    }

    [Test]
    public void Store_OfTheSecurityPage_HasCertificatesAndUsers()
    {
        using var shell = new PageShell();
        ManualPage tls = Security.Section("TLS");
        string start = tls.Commands.Single(static line => line.StartsWith("keelson ", StringComparison.Ordinal));
        shell.Run(tls.Commands.TakeWhile(line => line != start));
        using var store = new PageStore(shell, start);
        store.Start();

        string[] client = [.. tls.Commands.SkipWhile(line => line != start).Skip(1)];
        shell.Follow(tls, client);
        ManualPage users = Security.Section("Users and roles");
        shell.Follow(users, [.. client, .. users.Commands]);
    }

    [Test]
    public void Store_OfItsPage_IsBackedUpAndRestored()
    {
        using var shell = new PageShell();
        using var store = new PageStore(
            shell, ManualPage.Read("docs/operations/store.md").Section("One member").Commands.Single());
        store.Start();
        shell.Follow(Backups.Section("A store"));
    }

    /// <summary>The store of a page's command, at a free port instead of the usual one.</summary>
    private sealed class PageStore(PageShell shell, string command) : ServerProcess
    {
        protected override RunningCommand Launch()
        {
            shell.Replacements[UsualEndpoint] = Endpoint;
            return shell.Start(command);
        }
    }
}
