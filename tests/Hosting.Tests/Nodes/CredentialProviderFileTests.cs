using Keelson.Hosting.Nodes;
using Keelson.NodeAgent;

namespace Keelson.Hosting.Tests.Nodes;

/// <summary>Goal: a kubelet's CredentialProviderConfig is read, and a mistake in it is named at the start.</summary>
internal sealed class CredentialProviderFileTests : HostFixture
{
    private const string Valid = """
        apiVersion: kubelet.config.k8s.io/v1
        kind: CredentialProviderConfig
        providers:
        - name: sh
          apiVersion: credentialprovider.kubelet.k8s.io/v1
          matchImages: ["*.registry.example"]
          defaultCacheDuration: 12h
          args: [get-credentials]
          env: [{name: PROFILE, value: nodes}]
        """;

    [Test]
    public void Directory_OfFiles_IsRead()
    {
        File.WriteAllText($"{Root}/b.yaml", Valid);
        File.WriteAllText($"{Root}/a.yml", Valid.Replace("name: sh", "name: echo"));
        File.WriteAllText($"{Root}/notes.txt", "none");
        CredentialProvider[] all = CredentialProviderFile.Read(Root, "/bin");
        Assert.That(
            all.Select(static each =>
                $"{each.Program} {each.Args[0]} {each.Variables["PROFILE"]} {each.DefaultCacheDuration.TotalHours}"),
            Is.EqualTo(["/bin/echo get-credentials nodes 12", "/bin/sh get-credentials nodes 12"]));
    }

    [TestCase("kind: CredentialProviderConfig", "kind: Config", "expected a CredentialProviderConfig")]
    [TestCase("name: sh", "name: ../bin/sh", "without a directory")]
    [TestCase("name: sh", "name: missing", "there is no program /bin/missing")]
    [TestCase("kubelet.k8s.io/v1", "kubelet.k8s.io/v2", "expected the apiVersion")]
    [TestCase("[\"*.registry.example\"]", "[]", "matchImages is empty")]
    [TestCase("12h", "long", "defaultCacheDuration")]
    [TestCase("defaultCacheDuration: 12h", "", "defaultCacheDuration")]
    [TestCase("args:", "arguments:", "arguments")]
    [TestCase("args: [get-credentials]", "tokenAttributes: {}", "tokenAttributes are not supported")]
    [TestCase("providers:", "providers: [", "the document at")]
    public void Mistake_IsNamed(string right, string wrong, string error)
    {
        string file = $"{Root}/providers.yaml";
        File.WriteAllText(file, Valid.Replace(right, wrong));
        Assert.That(
            () => CredentialProviderFile.Read(file, "/bin"),
            Throws.TypeOf<FormatException>().With.Message.Contains(error).And.Message.Contains(file));
    }
}
