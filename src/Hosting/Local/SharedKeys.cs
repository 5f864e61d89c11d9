using Keelson.ApiServer.Certificates;
using Keelson.Rpc.Certificates;

namespace Keelson.Hosting.Local;

/// <summary>The files in <c>pki</c> that all masters have in common, as texts by their names.</summary>
internal static class SharedKeys
{
    /// <summary>A rotation may run meanwhile: a key is in its file a stage before its certificate signs.</summary>
    public static Dictionary<string, string> Read(string directory)
    {
        string[] secretsKey = File.Exists(SecretsKeyFile.PathIn(directory)) ? [SecretsKeyFile.Name] : [];
        return CertificateFiles.SharedFiles.Concat(secretsKey)
            .ToDictionary(static name => name, name => File.ReadAllText(Path.Combine(directory, "pki", name)));
    }

    /// <summary>Only the usual names and the given others become paths.</summary>
    public static void Write(string directory, Dictionary<string, string> files, IEnumerable<string> others)
    {
        string folder = Path.Combine(directory, "pki");
        PrivateFiles.CreateDirectory(folder);
        foreach (string name in files.Keys.Intersect([.. CertificateFiles.SharedFiles, SecretsKeyFile.Name, .. others]))
        {
            PrivateFiles.Write(Path.Combine(folder, name), files[name]);
        }
    }
}
