using System.Text;

namespace Keelson.Client.Connections;

/// <summary>A cluster, a user or a context of a kubeconfig.</summary>
/// <param name="Title">Names it in errors.</param>
/// <param name="Folder">Relative paths in it begin here.</param>
internal sealed record ConfigEntry(string Title, ConfigNode Node, string Folder)
{
    public ConfigNode this[string name] => Node[name];

    /// <summary>Empty for an empty path.</summary>
    public string Locate(string path) => path.Length == 0 ? "" : Path.Combine(Folder, path);

    /// <summary>What <c>name-data</c> has in base64, or else the content of the file <c>name</c>.</summary>
    /// <exception cref="FormatException">The data is not base64.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public PemSource ReadPem(string name)
    {
        string data = Node[$"{name}-data"].Text;
        if (data.Length > 0)
        {
            return System.Buffers.Text.Base64.IsValid(data)
                ? new PemSource(Encoding.UTF8.GetString(Convert.FromBase64String(data)))
                : throw Error($"{name}-data is not base64: encode the file's content, or name the file in {name}");
        }

        string path = Locate(Node[name].Text);
        return path.Length == 0 ? PemSource.None : PemSource.Read(path);
    }

    public FormatException Error(string what) => new($"invalid configuration of {Title}: {what}");
}
