using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.InteropServices;

namespace Keelson.Testing.Tests;

/// <summary>Goal: a test cluster needs nothing that only Linux has. Here all native calls but one fail.</summary>
/// <remarks>
/// To flush a directory, DurableFiles must open it. On Windows .NET does that, and on Linux and macOS only open(2).
/// </remarks>
[SetUpFixture]
public sealed class WithoutNativeCalls
{
    public static ConcurrentQueue<string> Attempts { get; } = [];

    [OneTimeSetUp]
    public void Forbid()
    {
        foreach (string file in Directory.GetFiles(TestContext.CurrentContext.TestDirectory, "Keelson.*.dll"))
        {
            NativeLibrary.SetDllImportResolver(Assembly.Load(AssemblyName.GetAssemblyName(file)), (library, _, _) =>
            {
                string stack = Environment.StackTrace;
                if (stack.Contains("DurableFiles.Open(", StringComparison.Ordinal))
                {
                    return IntPtr.Zero;
                }

                Attempts.Enqueue(stack);
                throw new DllNotFoundException(library);
            });
        }
    }
}
