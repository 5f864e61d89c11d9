using System.Formats.Tar;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace Keelson.Support;

/// <summary>Makes container images from local files, as an archive in the OCI layout: no registry is needed.</summary>
public static class TestImage
{
    private const string Busybox = "/usr/bin/busybox";
    private const string MediaType = "application/vnd.oci.image.";

    private static readonly string[] Applets =
        ["sh", "sleep", "cat", "echo", "ls", "httpd", "id", "head", "tail", "touch", "test", "grep", "ln"];

    /// <summary>An image with a shell and a few programs.</summary>
    /// <param name="path">Where the archive goes.</param>
    /// <param name="name">With registry and tag.</param>
    /// <param name="command">What it runs by default.</param>
    public static void Write(string path, string name, params string[] command) => Write(path, name, Layer(), command);

    /// <summary>An image of any root file system, given as a tar archive.</summary>
    public static void Write(string path, string name, byte[] layer, string[] command)
    {
        string words = string.Join(',', command.Select(static word => $"\"{word.Replace("\"", "\\\"")}\""));
        byte[] config = Encoding.UTF8.GetBytes($$$"""
            {"architecture":"amd64","os":"linux","config":{"Entrypoint":[{{{words}}}],"Env":["PATH=/bin"]},
            "rootfs":{"type":"layers","diff_ids":["{{{DigestOf(layer)}}}"]}}
            """);
        byte[] manifest = Encoding.UTF8.GetBytes($$$"""
            {"schemaVersion":2,"mediaType":"{{{MediaType}}}manifest.v1+json",
            "config":{{{Reference(config, "config.v1+json")}}},"layers":[{{{Reference(layer, "layer.v1.tar")}}}]}
            """);
        string entry = Reference(manifest, "manifest.v1+json")[..^1];
        byte[] index = Encoding.UTF8.GetBytes($$$"""
            {"schemaVersion":2,"manifests":[{{{entry}}},"annotations":{"io.containerd.image.name":"{{{name}}}"}}]}
            """);
        using FileStream file = File.Create(path);
        using var tar = new TarWriter(file, TarEntryFormat.Ustar);
        Add(tar, "oci-layout", """{"imageLayoutVersion":"1.0.0"}"""u8.ToArray());
        Add(tar, "index.json", index);
        foreach (byte[] blob in new[] { layer, config, manifest })
        {
            Add(tar, $"blobs/sha256/{DigestOf(blob)["sha256:".Length..]}", blob);
        }
    }

    /// <summary>The digest by which a pod can pin the image of an archive.</summary>
    public static string ReadDigest(string path)
    {
        using var tar = new TarReader(File.OpenRead(path));
        TarEntry entry;
        do
        {
            entry = tar.GetNextEntry()!;
        }
        while (entry.Name != "index.json");

        return $"{JsonNode.Parse(entry.DataStream!)!["manifests"]![0]!["digest"]}";
    }

    private static byte[] Layer()
    {
        using var memory = new MemoryStream();
        using (var tar = new TarWriter(memory, TarEntryFormat.Ustar, leaveOpen: true))
        {
            Add(tar, "bin/busybox", File.ReadAllBytes(Busybox), isProgram: true);
            foreach (string applet in Applets)
            {
                tar.WriteEntry(new UstarTarEntry(TarEntryType.SymbolicLink, $"bin/{applet}") { LinkName = "busybox" });
            }

            tar.WriteEntry(new UstarTarEntry(TarEntryType.Directory, "tmp/") { Mode = (UnixFileMode)0b1_111_111_111 });
        }

        return memory.ToArray();
    }

    private static void Add(TarWriter tar, string name, byte[] content, bool isProgram = false)
    {
        const UnixFileMode Read = UnixFileMode.UserRead | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
        const UnixFileMode Run = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;
        tar.WriteEntry(new UstarTarEntry(TarEntryType.RegularFile, name)
        {
            DataStream = new MemoryStream(content),
            Mode = isProgram ? Read | Run : Read,
        });
    }

    private static string Reference(byte[] blob, string type) =>
        $$"""{"mediaType":"{{MediaType}}{{type}}","digest":"{{DigestOf(blob)}}","size":{{blob.Length}}}""";

    private static string DigestOf(byte[] blob) => "sha256:" + Convert.ToHexStringLower(SHA256.HashData(blob));
}
