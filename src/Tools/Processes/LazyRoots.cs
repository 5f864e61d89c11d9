using System.Runtime.InteropServices;
using Keelson.ApiServer;

namespace Keelson.Tools.Processes;

/// <summary>Spares the start of an API server the reading of <see cref="MachineRoots"/>.</summary>
internal static partial class LazyRoots
{
    private const string FileVariable = "SSL_CERT_FILE";
    private const string FolderVariable = "SSL_CERT_DIR";

    /// <summary>Where Go looks (crypto/x509, root_linux.go). The distributions' bundles are in there too.</summary>
    private const string DefaultFolders = "/etc/ssl/certs:/etc/pki/tls/certs";

    /// <summary>
    /// Call it before the first certificate is used. It does nothing for a server whose options name a host that .NET
    /// may have to verify.
    /// </summary>
    public static void Use(ApiServerOptions options, string storeUrls)
    {
        if (storeUrls.Contains("https:", StringComparison.OrdinalIgnoreCase)
            || options is not { Certificates: null, Audit: null, Admission.ConfigurationFile: null }
            || options.Access is not { AuthenticationFile: null, Oidc: null, TokenWebhook: null }
            || options.Access is not { AuthorizationFile: null, AuthorizationWebhook: null })
        {
            return;
        }

        string[] file = Environment.GetEnvironmentVariable(FileVariable) is { Length: > 0 } named ? [named] : [];
        string folders = Environment.GetEnvironmentVariable(FolderVariable) is { Length: > 0 } given
            ? given
            : DefaultFolders;
        MachineRoots.Defer(file.Concat(folders.Split(':').Where(Directory.Exists)
            .SelectMany(static folder => Directory.EnumerateFiles(folder, "*", new EnumerationOptions()))));
        // .NET asks the C library for these variables, which does not see what Environment sets.
        _ = SetVariable(FileVariable, "/dev/null", overwrites: 1);
        _ = SetVariable(FolderVariable, "/dev/null", overwrites: 1);
    }

    [LibraryImport("libc", EntryPoint = "setenv", StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int SetVariable(string name, string value, int overwrites);
}
