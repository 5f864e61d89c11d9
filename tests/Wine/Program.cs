// Stands in for dotnet.exe under Wine, since NuGet has the runtime of Windows but not its SDK. It runs the assemblies
// that were built on Linux, which are also what the packages give to Windows.
// usage: dotnet PROGRAM.dll [ARGUMENT...]
//        dotnet test SUITE.dll WANTED UNWANTED     two regular expressions for the tests' full names
using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using Keelson.Wine;

if (args is ["test", var suite, var wanted, var unwanted])
{
    return SuiteRun.Run(Load(suite), wanted, unwanted);
}

MethodInfo main = Load(args[0]).EntryPoint!;
object[] parameters = main.GetParameters().Length == 0 ? [] : [args[1..]];
return main.Invoke(null, BindingFlags.DoNotWrapExceptions, binder: null, parameters, culture: null) as int? ?? 0;

static Assembly Load(string file)
{
    string path = Path.GetFullPath(file);
    var resolver = new AssemblyDependencyResolver(path);
    AssemblyLoadContext.Default.Resolving += (context, name) =>
        resolver.ResolveAssemblyToPath(name) is { } found ? context.LoadFromAssemblyPath(found) : null;
    AssemblyLoadContext.Default.ResolvingUnmanagedDll += (_, name) =>
        resolver.ResolveUnmanagedDllToPath(name) is { } found ? NativeLibrary.Load(found) : 0;
    AppContext.SetData("APP_CONTEXT_BASE_DIRECTORY", Path.GetDirectoryName(path) + Path.DirectorySeparatorChar);
    Assembly assembly = AssemblyLoadContext.Default.LoadFromAssemblyPath(path);
    Assembly.SetEntryAssembly(assembly);
    return assembly;
}
